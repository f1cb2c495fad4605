#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "messages/audit/merkle_tree.hpp"

namespace starling::actors {

/// The topic of the postings that carry it. Another version of the protocol takes another topic.
inline constexpr std::string_view cosign_topic = "starling/cosign/1";
inline constexpr std::size_t cosign_message_bytes_max = 16384;

/// See docs/protocols/cosigning.md.
struct cosign_message {
  enum kind : std::uint8_t {
    hello,     ///< The sender has a log; `text` is its origin. `size` 1: after a restore.
    known,     ///< The witness has cosigned `size` records of it.
    request,   ///< `text` is a signed head, and `proof` leads to it from `size` records.
    cosigned,  ///< `text` is that head with the witness's cosignature.
    rejected,  ///< The witness does not cosign this log.
    done,      ///< The sender has no more requests.
  };
  std::uint8_t what = hello;
  std::uint64_t size = 0;
  std::string text{};
  messages::merkle_proof proof{};

  static constexpr auto name = "cosign";
  static constexpr auto fields(auto& self) {
    return std::tie(self.what, self.size, self.text, self.proof);
  }
};

std::vector<std::uint8_t> encode_cosign(const cosign_message& message);
/// None where the bytes are no such message, or exceed a limit.
std::optional<cosign_message> decode_cosign(std::span<const std::uint8_t> bytes);

}  // namespace starling::actors

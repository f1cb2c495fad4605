#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "messages/security/keys.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// Why a posting is not heard.
enum class posting_refusal : std::uint8_t {
  unknown_host,     ///< No host of the swarm file, or a seat: guests hear, and publish nothing.
  wrong_key,        ///< Another one than the swarm file names.
  wrong_signature,  ///< Somebody has changed it, or it is of another swarm.
  too_long,
  repeated,  ///< It has come another way already.
};
inline constexpr std::array<std::string_view, 5> posting_refusal_names = {
    "unknown_host", "wrong_key", "wrong_signature", "too_long", "repeated"};

/// Who may publish in a swarm.
struct posting_terms {
  std::string swarm;
  std::vector<std::string> peers{};  ///< Shape: hosts; 64 hexadecimal digits each.
};

/// Makes the postings of one host, and takes those of others: each once, by whatever way it came.
/// Memory: of each host the numbers of the last `remembered_max`.
class posting_board {
 public:
  static constexpr std::uint8_t hops_max = 16;
  static constexpr std::size_t remembered_max = 1024;

  explicit posting_board(posting_terms terms)
      : terms_(std::move(terms)), heard_(terms_.peers.size()) {}

  /// One's own: it is not heard again when others pass it back.
  messages::posting publish(std::size_t host, std::string topic, std::vector<std::uint8_t> content,
                            const messages::identity& by, messages::wall_time now);
  /// None: it is new.
  std::optional<posting_refusal> hear(const messages::posting& said);

 private:
  struct numbers {
    std::set<std::uint64_t> last;
    std::uint64_t forgotten = 0;  ///< The greatest that is no longer in `last`.
  };
  void remember(std::size_t host, std::uint64_t number);

  posting_terms terms_;
  std::vector<numbers> heard_;  ///< By host.
};

}  // namespace starling::actors

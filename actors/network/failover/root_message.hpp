#pragma once

#include <array>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "actors/core/checkpoint/root_state.hpp"
#include "actors/network/failover/root_election.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

inline constexpr std::string_view root_topic = "starling/root/1";
/// The round in the position of a result.
inline constexpr std::uint64_t result_round = std::uint64_t{1} << 62U;

/// A state travels as tensors, so that a model which a host gets anyway is not sent twice: the
/// model, the best model, and the rest as bytes.
using root_parts = std::array<messages::tensor, 3>;

struct root_message {
  root_status status;
  /// From a leader: the digests of the parts of the state that it holds.
  std::vector<messages::chunk_name> parts{};

  bool operator==(const root_message&) const = default;
  static constexpr auto name = "root_message";
  static constexpr auto fields(auto& self) { return std::tie(self.status, self.parts); }
};

std::vector<std::uint8_t> encode_root_message(const root_message& message);
std::optional<root_message> decode_root_message(std::span<const std::uint8_t> bytes);

root_position position_of(const root_state& state);
root_parts parts_of(root_state state);
std::optional<root_state> root_state_in(const root_parts& parts);

}  // namespace starling::actors

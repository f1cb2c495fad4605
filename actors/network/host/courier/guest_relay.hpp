#pragma once

#include <optional>
#include <utility>

#include "actors/network/host/courier/courier_context.hpp"

namespace starling::actors {

/// A connection between two guests, whose messages a permanent host passes on.
struct guest_relay {
  static constexpr connection_id first_id = connection_id{1} << 63U;

  connection_id id = first_id;
  std::size_t by = 0;
  messages::time_point expires{};  ///< Unless something arrives before.
  bool closing = false;
  bool was_greeted = false;

  void send(const courier_context& peer, messages::host_frame what) const;
};

/// One of the permanent hosts that are connected, in turns.
std::optional<std::size_t> relaying_host(const courier_context& peer, std::uint64_t attempt);
/// A permanent host passes on what one guest says to another, and a guest takes what is for it.
void pass_errand(const courier_context& peer, messages::errand what);

}  // namespace starling::actors

#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "actors/network/peer/interface/peer_events.hpp"
#include "actors/network/peer/interface/peer_options.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

/// The signed first frame of a link.
std::vector<std::byte> hello_frame(const peer_options& self,
                                   const messages::agreement_key& ephemeral);

/// Whether the frame claims to be a hello, and not an envelope.
[[nodiscard]] bool is_hello_frame(std::span<const std::byte> frame);

/// Reads a hello and checks its signature. Anyone can replay one, so it proves nothing about who is
/// on the link.
///
/// Errors: protocol_error, wrong_version, wrong_network, unexpected_peer.
messages::result<messages::peer_hello, close_cause> read_hello(std::span<const std::byte> frame,
                                                               const peer_options& self);

}  // namespace starling::actors

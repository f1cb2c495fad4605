#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "messages/security/peer_id.hpp"
#include "messages/types/result.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// A model update as another host has signed it: convinces whoever knows that host's peer id.
struct signed_update {
  static constexpr auto format_now = "starling/evidence/1";

  std::string format = format_now;
  messages::octets<struct evidence_key_tag, 32> key;  ///< Ed25519; the peer id is its hash.
  std::vector<std::uint8_t> header;                   ///< Of the envelope.
  messages::octets<struct evidence_signature_tag, 64> signature;
  std::vector<std::uint8_t> payload;  ///< The `dispatch` in the envelope.
  messages::tensor numbers;  ///< Those that went beside the payload; empty: none, or compressed.

  static constexpr auto name = "signed_update";
  static constexpr auto fields(auto& self) {
    return std::tie(self.format, self.key, self.header, self.signature, self.payload, self.numbers);
  }
};

/// A message whose signature has been verified.
struct signed_dispatch {
  messages::peer_id by;
  std::string swarm;
  messages::wall_time at{};  ///< By the signer's clock.
  messages::dispatch what;
};

/// Errors: one sentence that says why this is no signed message.
messages::result<signed_dispatch, std::string> verify_signed(const signed_update& shown);

/// What a host is shown to have said.
struct proven_update {
  messages::peer_id by;
  std::string swarm;
  messages::wall_time at{};  ///< By that host's clock.
  messages::node_id from;
  messages::node_id to;
  messages::model_update what;  ///< Without parameters where only their hash is known.
};

/// Errors: one sentence that says why this proves nothing.
messages::result<proven_update, std::string> examine(const signed_update& shown);

}  // namespace starling::actors

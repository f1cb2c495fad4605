#pragma once

#include <string>
#include <string_view>

#include "actors/network/host/guests/invitation.hpp"
#include "messages/security/files/key_text.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// All that a guest needs to take a seat of a running swarm. Whoever has it is the guest.
struct ticket {
  std::string swarm_file;  ///< Its text.
  std::string seat;
  messages::identity_seeds seeds;  ///< Of the guest.
  actors::invitation permission;
  /// For mutual TLS, in PEM: the guest's certificate, its key, and the authority's. Or all empty.
  std::string certificate{}, tls_key{}, authority{};
};

/// One word: "starling1" and base64 of a map in msgpack, deflated.
std::string to_word(const ticket& t);

/// Errors: one sentence where it is no ticket, or a part of one.
messages::result<ticket, std::string> ticket_from_word(std::string_view word);

inline constexpr std::size_t ticket_file_max = std::size_t{1} << 20U;  ///< Bytes of the swarm file.

}  // namespace starling::deploy

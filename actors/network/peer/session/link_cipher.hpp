#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "actors/network/peer/interface/peer_options.hpp"
#include "messages/security/envelope/inbound_stream.hpp"
#include "messages/security/envelope/outbound_stream.hpp"

namespace starling::actors {

/// The `kind` of an envelope between peers.
enum class link_payload : std::uint16_t {
  control = 1,      ///< A `messages::peer_control`.
  application = 2,  ///< An application's bytes.
};

enum class link_open_error : std::uint8_t {
  /// Malformed, forged, replayed or in another's name. Anybody may have sent it.
  unauthenticated,
  /// Sealed with the link's key, so the peer sent it, but the signature inside is wrong.
  bad_signature,
};

struct opened_payload {
  link_payload kind = link_payload::control;
  bool is_signed = false;
  std::span<const std::byte> bytes;  ///< A view into the frame.
};

/// Seals and opens the envelopes of one link.
///
/// The keys exist only for this link and each sequence number is accepted once, so no clock is
/// needed against replay. An envelope's time is the age of the link, and the peers' wall clocks may
/// differ by any amount. The identity in `self` must outlive the cipher.
class link_cipher {
 public:
  /// None if a key in the hello is of small order.
  static std::optional<link_cipher> agree(const peer_options& self,
                                          const messages::agreement_pair& ephemeral,
                                          const messages::peer_hello& remote);

  [[nodiscard]] const messages::peer_id& peer() const { return peer_; }
  [[nodiscard]] const messages::verification_key& key() const { return key_; }

  /// Empty if the stream has used up this hour's keys, which takes 268 million envelopes.
  std::vector<std::byte> seal(link_payload kind, std::span<const std::byte> payload, bool sign,
                              messages::duration link_age);
  /// Decrypts in place.
  messages::result<opened_payload, link_open_error> open(std::span<std::byte> frame);

 private:
  link_cipher(const peer_options& self, const messages::verification_key& key,
              messages::session_roots roots);

  messages::verification_key key_;
  messages::peer_id peer_;
  messages::outbound_stream outbound_;
  messages::inbound_stream inbound_;
};

}  // namespace starling::actors

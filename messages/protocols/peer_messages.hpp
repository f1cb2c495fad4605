#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "messages/security/keys.hpp"
#include "messages/types/shared_bytes.hpp"
#include "messages/vocabulary/fields.hpp"

// What two peers send each other on a link. Only `peer_hello` travels in the clear; everything else
// is the payload of an envelope. See docs/protocols/peers.md.

namespace starling::messages {

inline constexpr std::uint32_t peer_protocol_version = 1;

/// The SHA-256 of an item of content.
using content_id = octets<struct content_id_tag, 32>;
/// The BLAKE3 of one chunk of an item.
using chunk_digest = octets<struct chunk_digest_tag, 32>;

/// The first frame in each direction.
struct peer_hello {
  std::uint32_t version = peer_protocol_version;
  std::string network;
  verification_key verification;
  agreement_key agreement;
  agreement_key ephemeral;  ///< Made for this link only.
  messages::signature signature;

  static constexpr auto name = "peer_hello";
  static constexpr auto fields(auto& self) {
    return std::tie(self.version, self.network, self.verification, self.agreement, self.ephemeral,
                    self.signature);
  }
};

/// The public part of a ticket: `inviter` admits `guest` with a role until a time.
struct peer_invitation {
  std::string network;
  peer_id guest;
  std::string role;
  std::int64_t expires_seconds = 0;  ///< Since 1970.
  verification_key inviter;
  messages::signature signature;

  bool operator==(const peer_invitation&) const = default;
  static constexpr auto name = "peer_invitation";
  static constexpr auto fields(auto& self) {
    return std::tie(self.network, self.guest, self.role, self.expires_seconds, self.inviter,
                    self.signature);
  }
};

/// The first envelope in each direction. It proves that the sender holds the keys of its hello.
struct peer_credentials {
  std::vector<peer_invitation> invitations;  ///< None or one.
  std::int64_t clock_seconds = 0;            ///< The sender's wall clock, since 1970.
  std::uint32_t silence_max_ms = 0;          ///< The sender closes a link that is silent longer.

  static constexpr auto name = "peer_credentials";
  static constexpr auto fields(auto& self) {
    return std::tie(self.invitations, self.clock_seconds, self.silence_max_ms);
  }
};

/// A sign of life. The first one also says that the credentials were accepted.
struct peer_heartbeat {
  static constexpr auto name = "peer_heartbeat";
  static constexpr auto fields(auto& /*self*/) { return std::tie(); }
};

/// The last envelope of a link.
struct peer_goodbye {
  std::uint8_t reason = 0;  ///< A `close_reason`; a number, so that later versions can add some.
  std::string detail;

  static constexpr auto name = "peer_goodbye";
  static constexpr auto fields(auto& self) { return std::tie(self.reason, self.detail); }
};

/// A payload for all subscribers of a topic, signed by its author and forwarded unchanged.
struct peer_publication {
  verification_key author;
  std::uint64_t incarnation = 0;  ///< Random for each start of the author's process.
  std::uint64_t sequence = 0;     ///< From 1 within an incarnation.
  std::int64_t time_seconds = 0;  ///< The author's wall clock, since 1970.
  std::string network;
  std::string topic;
  shared_bytes payload;
  messages::signature signature;

  static constexpr auto name = "peer_publication";
  static constexpr auto fields(auto& self) {
    return std::tie(self.author, self.incarnation, self.sequence, self.time_seconds, self.network,
                    self.topic, self.payload, self.signature);
  }
};

/// Asks for an item's manifest. `request` rises with each request on a link; the answer repeats it.
struct manifest_request {
  std::uint64_t request = 0;
  content_id id;

  static constexpr auto name = "manifest_request";
  static constexpr auto fields(auto& self) { return std::tie(self.request, self.id); }
};

struct content_manifest {
  std::uint64_t request = 0;
  content_id id;
  std::uint64_t size = 0;  ///< Bytes of the item.
  shared_bytes digests;    ///< One `chunk_digest` for each chunk, in order.

  static constexpr auto name = "content_manifest";
  static constexpr auto fields(auto& self) {
    return std::tie(self.request, self.id, self.size, self.digests);
  }
};

struct content_chunk_request {
  std::uint64_t request = 0;
  content_id id;
  std::uint32_t index = 0;

  static constexpr auto name = "content_chunk_request";
  static constexpr auto fields(auto& self) { return std::tie(self.request, self.id, self.index); }
};

struct content_chunk {
  std::uint64_t request = 0;
  shared_bytes bytes;

  static constexpr auto name = "content_chunk";
  static constexpr auto fields(auto& self) { return std::tie(self.request, self.bytes); }
};

/// The answer to a request that cannot be served.
struct content_missing {
  std::uint64_t request = 0;
  content_id id;
  bool temporary = false;  ///< Ask for the manifest again later.

  static constexpr auto name = "content_missing";
  static constexpr auto fields(auto& self) {
    return std::tie(self.request, self.id, self.temporary);
  }
};

/// Answered at once, behind all earlier answers: what is still unanswered then was lost.
struct content_probe {
  std::uint64_t request = 0;

  static constexpr auto name = "content_probe";
  static constexpr auto fields(auto& self) { return std::tie(self.request); }
};

struct content_probe_reply {
  std::uint64_t request = 0;

  static constexpr auto name = "content_probe_reply";
  static constexpr auto fields(auto& self) { return std::tie(self.request); }
};

/// The sender needs no more chunks of this item.
struct content_finished {
  content_id id;

  static constexpr auto name = "content_finished";
  static constexpr auto fields(auto& self) { return std::tie(self.id); }
};

/// The payload of a control envelope. The order is the wire format: add only at the end.
using peer_control =
    std::variant<peer_credentials, peer_heartbeat, peer_goodbye, peer_publication, manifest_request,
                 content_manifest, content_chunk_request, content_chunk, content_missing,
                 content_probe, content_probe_reply, content_finished>;

}  // namespace starling::messages

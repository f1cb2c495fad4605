#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "actors/network/host/evidence/signed_update.hpp"
#include "actors/network/host/wire/connection_failure.hpp"
#include "messages/codec/codec_refusal.hpp"
#include "messages/security/envelope/envelope_endpoint.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// Who this process is to the others of its swarm.
struct own_identity {
  messages::identity keys;
  messages::registration registration;
};

/// Why a frame gave nothing: the envelope was not opened, or what was in it is no dispatch.
using frame_refusal = std::variant<messages::envelope_refusal, messages::codec_refusal>;

/// Whom a line leads to.
struct line_terms {
  std::string peer;                ///< 64 hexadecimal digits: the only one that `meet` lets in …
  messages::role_set roles{};      ///< … and only with these.
  messages::attestation attest{};  ///< Has the last word; empty: nobody is vetoed.
  std::size_t frame_max = std::size_t{64} << 20U;
};

/// Seals what goes to one other host and opens what comes from it. What members tell each other
/// about the model is signed, so that a liar can be shown to others; the rest is vouched for by the
/// key of the connection, that only the two hosts have. As each connection has its own, nothing
/// that was captured on an earlier one is opened again, whatever a host has forgotten.
///
/// Not safe across threads. Memory: one endpoint, of one peer.
class sealed_line {
 public:
  sealed_line(std::shared_ptr<const own_identity> self, line_terms terms);

  /// How to greet the other host on a connection for which `own` was made.
  [[nodiscard]] messages::greeting greeting(std::string host, const messages::agreement_pair& own,
                                            messages::wall_time now) const;
  /// Takes the other host's greeting; false: it is not that host, or has said so before, and
  /// nothing has changed. Only the latest greeting may end a connection; without one, an earlier
  /// time is accepted too, since the other host's clock may have been set back.
  bool meet(const messages::greeting& said, const messages::agreement_pair& own,
            messages::wall_time now, connection_failure* why = nullptr, bool is_connected = true);

  /// A greeting to nobody. It opens no connection, but shows the other host this one's clock.
  [[nodiscard]] messages::greeting clock_notice(std::string host,
                                                const messages::agreement_pair& own,
                                                messages::wall_time now) const;

  /// The sections in which the other host, that was met, has another swarm file: see `file_marks`.
  [[nodiscard]] std::string differing_sections() const;
  /// Whether the other host, once met, has this capability in its registration.
  [[nodiscard]] bool other_has(std::string_view capability) const;
  /// The latest time in the other host's greetings, by its own clock.
  [[nodiscard]] messages::wall_time greeted_at() const;
  /// When the envelope that was opened last was sealed, by the other host's clock.
  [[nodiscard]] messages::wall_time heard_at() const { return heard_at_; }

  /// Errors: as `envelope_endpoint::seal`.
  messages::result<messages::shared_bytes, messages::envelope_refusal> seal(
      const messages::dispatch& what, messages::wall_time now);
  /// `proof`: becomes what the other host has signed, where the frame holds a model update; null:
  /// nobody is to be shown it. `list_proof`: the same for a shard list.
  messages::result<messages::dispatch, frame_refusal> open(messages::shared_bytes frame,
                                                           messages::wall_time now,
                                                           signed_update* proof = nullptr,
                                                           signed_update* list_proof = nullptr);

 private:
  [[nodiscard]] signed_update proof_of(const messages::fresh_envelope& opened) const;

  std::shared_ptr<const own_identity> self_;
  line_terms terms_;
  messages::peer_id other_;
  messages::wall_time heard_at_{};
  std::set<std::int64_t> greeted_at_{0};  // the latest greetings, by the other host's clock
  messages::peer_registry registry_;
  messages::envelope_endpoint endpoint_;
  std::vector<std::byte> payload_;
};

}  // namespace starling::actors

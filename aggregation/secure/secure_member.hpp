#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "aggregation/secure/secure_messages.hpp"
#include "aggregation/secure/secure_session.hpp"
#include "messages/security/hkdf.hpp"
#include "messages/types/result.hpp"

namespace starling::aggregation {

/// What a member sends in one step.
struct member_packet {
  secure_step step = secure_step::keys;
  secure_packet packet;

  /// Whether every combiner needs it; the other steps concern only the combiners that lead.
  [[nodiscard]] bool for_all_combiners() const {
    return step == secure_step::input || step == secure_step::reveal;
  }
};

/// Why a member does not take part.
enum class secure_refusal : std::uint8_t {
  invalid_session,  ///< See `is_valid`; or the signer's key is not that of the member.
  round_used,       ///< The member has already taken part in this round or a later one.
};

/// One member's side of one secure sum. It answers each step once, whoever asks and however often.
///
/// It has no timer and must never be stored: a restarted member has lost its keys, and counts as a
/// dropout. Not thread-safe.
///
/// Paper: Bonawitz et al., "Practical Secure Aggregation for Privacy-Preserving Machine Learning",
///        CCS 2017, with the consistency check for active adversaries.
class secure_member {
 public:
  /// Starts the first step: `sent()` holds the member's signed keys.
  ///
  /// `entropy` must be fresh and secret. `signer` must outlive the member. `last_round` is the last
  /// round in which this member began a sum, or 0. The owner records `session.round` as the new
  /// one, where it survives a restart, before it sends anything: two sums of one round with
  /// different survivors would reveal their difference.
  static messages::result<secure_member, secure_refusal> begin(
      secure_session session, member_index self, const messages::signing_pair& signer,
      const messages::key_material& entropy, messages::round_number last_round);

  /// Supplies the input, at any time; returns the masked input if the shares have already arrived.
  ///
  /// Shape: `dimension` integers, added modulo 2³². A second input, or one of another size, is
  ///        ignored.
  [[nodiscard]] std::optional<member_packet> contribute(std::span<const std::int32_t> input);

  /// Takes a packet of a leading combiner. Returns the answer, or none while the input is missing.
  messages::result<std::optional<member_packet>, secure_rejection> receive(
      const secure_packet& packet);

  /// All that it has sent, in order. To repair a loss, send these same bytes again.
  [[nodiscard]] const std::vector<member_packet>& sent() const { return sent_; }
  /// The step whose message it sends next.
  [[nodiscard]] secure_step step() const { return static_cast<secure_step>(sent_.size()); }
  [[nodiscard]] const secure_session& session() const { return session_; }

 private:
  using answer = messages::result<std::optional<member_packet>, secure_rejection>;
  /// Another member of the key list, or this one.
  struct peer {
    signed_keys keys;
    messages::key_material channel;  ///< Encrypts the shares between the two.
    messages::key_material mask;     ///< Of their pairwise mask; for this member, of its self mask.
    share_pair held;                 ///< This member's shares of the peer's two secrets.
  };

  secure_member(secure_session session, member_index self, const messages::signing_pair& signer,
                const messages::key_material& entropy);

  answer on(const key_list& list);
  answer on(const share_delivery& delivery);
  answer on(const survivor_list& list);
  answer on(const confirmation_list& list);
  [[nodiscard]] std::optional<secure_rejection> out_of_turn(secure_step answered_in) const;
  [[nodiscard]] std::optional<member_packet> mask_when_ready();
  member_packet send(secure_body body, messages::shared_bytes words = {});

  secure_session session_;
  secure_digest digest_;
  member_index self_;
  const messages::signing_pair* signer_;
  messages::key_material entropy_;  ///< Wiped once the shares are sent.
  signed_keys own_keys_;
  std::vector<peer> peers_;  ///< Ascending: the key list, then only those masked against.
  bool has_shares_ = false;
  messages::shared_bytes input_;  ///< Until it is masked.
  std::vector<member_index> survivors_;
  std::vector<member_packet> sent_;
};

}  // namespace starling::aggregation

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "aggregation/secure/secure_messages.hpp"
#include "aggregation/secure/secure_session.hpp"
#include "messages/types/result.hpp"

namespace starling::aggregation {

/// What a leading combiner sends to one member.
struct combiner_packet {
  member_index to = 0;
  secure_packet packet;
};

/// The result of a secure sum.
struct secure_sum {
  std::vector<member_index> survivors;  ///< Ascending; at least the threshold.
  std::vector<std::int32_t> sum;        ///< Of the survivors' inputs, modulo 2³².
};

enum class combiner_role : std::uint8_t {
  /// Decides who has dropped out, and relays keys, shares and signatures. A bucket needs one leader
  /// and may have several: a member follows the first valid list of each step.
  leader,
  /// Sends nothing, and needs only the masked inputs and the revealed shares, in any order.
  observer,
};

/// Computes the sum of one bucket. It holds no secret of its own, so any number of combiners can
/// compute the same sum.
///
/// It has no timer: its owner calls `repeat` and `close_step`. Not thread-safe.
///
/// Cost: it keeps s masked inputs until the sum is known. Unmasking takes one key stream for each
///       survivor, and one for each pair of a survivor and a member that sent shares but no input.
class secure_combiner {
 public:
  /// `session` must be valid; see `is_valid`.
  secure_combiner(secure_session session, combiner_role role);

  /// Takes a packet of member `from`, whom the transport has authenticated. Returns what to send:
  /// a leader closes a step by itself once nobody is missing. A packet of a later step is kept.
  messages::result<std::vector<combiner_packet>, secure_rejection> receive(
      member_index from, const secure_packet& packet);

  /// Treats the missing members as dropouts and begins the next step. Does nothing in an observer,
  /// in the last step, or while fewer members than the threshold have answered.
  [[nodiscard]] std::vector<combiner_packet> close_step();
  /// The current step's packets again, for the missing members.
  [[nodiscard]] std::vector<combiner_packet> repeat() const;
  /// Whom it waits for, ascending. Each of them should send its `sent()` again.
  [[nodiscard]] std::vector<member_index> missing() const;

  /// An observer is in `reveal` until it has finished.
  [[nodiscard]] secure_step step() const { return step_; }
  /// Set once the step is `finished`, unless a member has revealed false shares.
  [[nodiscard]] const std::optional<secure_sum>& sum() const { return sum_; }
  [[nodiscard]] const secure_session& session() const { return session_; }

 private:
  struct input {
    masked_input header;
    messages::shared_bytes words;
  };
  using verdict = std::optional<secure_rejection>;

  verdict on(member_index from, const signed_keys& keys);
  verdict on(member_index from, const share_upload& upload);
  verdict on(member_index from, const masked_input& header, const messages::shared_bytes& words);
  verdict on(member_index from, const confirmation& signed_list);
  verdict on(member_index from, const revealed_shares& revealed);
  [[nodiscard]] bool has_answered(member_index member) const;
  [[nodiscard]] std::vector<member_index> mutual_sharers() const;
  [[nodiscard]] bool has_input(member_index member, const secure_digest& masked_against) const;
  [[nodiscard]] bool is_of_survivor_list(const confirmation& signed_list) const;
  [[nodiscard]] std::vector<signed_keys> asked_keys() const;
  [[nodiscard]] secure_body request_for(member_index member) const;
  [[nodiscard]] std::vector<combiner_packet> requests_to(
      const std::vector<member_index>& members) const;
  [[nodiscard]] std::vector<member_index> missing_inputs() const;
  void begin_next_step(std::vector<member_index> answered);
  void unmask();

  secure_session session_;
  secure_digest digest_;
  secure_step step_;
  std::vector<member_index> asked_;  ///< Those who completed the step before; ascending.
  secure_digest masked_against_;     ///< What a leader expects of the inputs, from their step on.
  std::map<member_index, signed_keys> keys_;
  std::map<member_index, share_upload> uploads_;
  std::map<member_index, input> inputs_;
  std::map<member_index, confirmation> confirmations_;
  std::map<member_index, revealed_shares> reveals_;
  /// The first t members that revealed shares for the same lists; empty until there are t.
  std::vector<member_index> holders_;
  std::optional<secure_sum> sum_;
};

}  // namespace starling::aggregation

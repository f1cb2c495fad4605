#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "actors/network/host/evidence/signed_update.hpp"

namespace starling::actors {

/// Keeps what the members of one other host have told each member here, as it was signed, until it
/// is known whether somebody has to be shown it: a liar may tell each something else.
///
/// Memory: `kept_max` updates for each two members, so only letters of those that exist may be
/// heard; their tensors are shared with the members here.
class witness {
 public:
  static constexpr std::size_t kept_max = 2;   ///< The round that is closing, and the next.
  static constexpr std::size_t shown_max = 8;  ///< Of one member to another, in a run.

  /// A second update for a round is not looked at, nor what is no update.
  void hear(const messages::letter& said, signed_update as);
  /// Its tensor goes beside it; where it is compressed, only its hash is kept.
  void hear(const messages::outline& said, signed_update as);
  /// A tensor that went beside its outline is here.
  void complete(const messages::letter& whole);
  /// What is to be shown, now that `to` has refused it; once.
  std::optional<signed_update> refuse(messages::node_id from, messages::node_id to,
                                      messages::round_number round);

 private:
  struct entry {
    messages::round_number round;
    signed_update as;
    bool numbers_follow = false;
    bool shown = false;  ///< Then nothing is left of it.
  };
  struct conversation {
    std::deque<entry> kept{};
    std::size_t shown = 0;
  };
  void hear(const messages::letter& said, signed_update as, bool numbers_follow);
  static entry* find(conversation& of, messages::round_number round);

  std::map<std::pair<messages::node_id, messages::node_id>, conversation> said_;  ///< From, to.
};

}  // namespace starling::actors

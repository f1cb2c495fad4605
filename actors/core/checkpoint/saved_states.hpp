#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <tuple>
#include <vector>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/member_report.hpp"

namespace starling::actors {

/// What the members have saved: for each checkpoint, the last state of each from that round or an
/// earlier one. No checkpoint waits for a member that is slow, absent or not sampled.
///
/// Memory: one state of each member, and one more for each checkpoint that it is ahead by.
class saved_states {
 public:
  /// `every`: rounds between two checkpoints.
  saved_states(std::size_t members, std::uint64_t every) : members_(members), every_(every) {}

  /// Begins with the states of the checkpoint that the run resumes from.
  void resume(const checkpoint& from);
  /// Takes what the report has saved, if anything.
  void add(const member_report& report);
  /// Whether the checkpoint of `round` would hold a state that the one before does not.
  [[nodiscard]] bool changed_by(messages::round_number round) const;
  /// The states, memories and extras after `round`. Rounds ascend from call to call.
  [[nodiscard]] checkpoint assemble(messages::round_number round);
  /// Drops the states that no checkpoint of `spared`, of `round` or of a later one would hold.
  void forget_before(messages::round_number round, messages::round_number spared);

  /// For a snapshot: the states that are ahead of the last checkpoint, which holds the others.
  void exchange(archive& a);

 private:
  struct saved {
    messages::round_number round;
    std::vector<std::byte> state, memory, extras;
    bool assembled = false;  ///< It is in a checkpoint.
    std::shared_ptr<optimizers::state_file> state_rest{};

    static auto saved_fields(auto& self) {
      return std::tie(self.round, self.state, self.memory, self.extras);
    }
  };
  void keep(messages::node_id member, saved what);

  std::size_t members_;
  std::uint64_t every_;
  messages::round_number last_;                           ///< Of the last checkpoint.
  std::map<messages::node_id, std::vector<saved>> kept_;  ///< Ascending by round.
};

}  // namespace starling::actors

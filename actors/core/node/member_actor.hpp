#pragma once

#include <optional>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/link/link_actor.hpp"
#include "actors/core/node/leaf.hpp"
#include "actors/core/node/node.hpp"
#include "actors/core/plan/handles_actor.hpp"
#include "actors/core/reports/program_run.hpp"

namespace starling::actors {

/// The shell of a member's core: receives, steps, carries out, arms one timer.
///
/// It spawns a link actor per slot when the slot is first used, so that a member that has not
/// spoken yet costs one actor; where delivery is direct, it speaks through the links of all.
template <class Core>
class member_actor : public member_handle::base {
 public:
  member_actor(caf::actor_config& config, Core core, messages::node_id id,
               std::shared_ptr<const wiring> wires);

  behavior_type make_behavior() override;
  caf::resumable::resume_result resume(caf::execution_unit* worker,
                                       std::size_t messages_max) override;
  /// Lets go of the links: a timer that is still armed keeps this object, and they would live on.
  void on_exit() override;
  void on_exception(const std::exception_ptr& problem);
  /// The handler of a letter.
  void hear(const messages::letter& what);
  /// In a large swarm a member has left the cache since its last turn. Loading all of it at once is
  /// faster than missing one line after the other.
  void prefetch() const {
    constexpr std::size_t cache_line_bytes = 64;
    const auto* bytes = reinterpret_cast<const char*>(this);
    for (std::size_t at = 0; at <= sizeof(*this); at += cache_line_bytes)
      __builtin_prefetch(bytes + at);
  }

  /// For a snapshot: the core, the timer, and which links exist, but not their state.
  void exchange(archive& a);
  [[nodiscard]] const std::vector<link_handle>& links() const { return links_.view(); }
  [[nodiscard]] const Core& core() const { return core_; }
  [[nodiscard]] bool started() const { return started_; }

 private:
  template <class Step>
  void step(Step&& run);
  void carry_out(effects& todo);
  /// For the metrics, after a step.
  void show_activity();
  void end_outside_work();
  void send_report(member_report&& report);
  void send_letter(effects::outgoing&& letter);
  [[nodiscard]] bool may_step_at_once();
  void arm(messages::time_point now);
  const link_handle& link(std::size_t slot);

  Core core_;
  messages::node_id id_;
  bool started_ = false;        ///< By the first `wake_up`, or the first letter of its parent.
  bool works_outside_ = false;  ///< It is counted in `phase_times::training_now`.
  std::shared_ptr<const wiring> wires_;
  messages::lazy_vector<link_handle> links_;
  std::optional<messages::time_point> armed_;  ///< On the clock, which goes on in a pause.
  std::uint64_t sent_bytes_ = 0;               ///< Since the last report of a closed round.
  messages::time_point delegated_at_{};  ///< Zero unless `works_outside_` is for a remote worker.
};

extern template class member_actor<node>;
extern template class member_actor<leaf>;
extern template class member_actor<aggregator>;
extern template class member_actor<program_core>;

using node_actor = member_actor<node>;
using leaf_actor = member_actor<leaf>;
using aggregator_actor = member_actor<aggregator>;
using part_actor = member_actor<program_core>;

}  // namespace starling::actors

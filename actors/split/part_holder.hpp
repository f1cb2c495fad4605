#pragma once

#include <deque>

#include "actors/core/node/node.hpp"
#include "actors/split/pipeline_pass.hpp"
#include "actors/split/stage_context.hpp"

namespace starling::actors {

/// What the pipeline owes a node: to train a round, or to evaluate and report a closed one.
struct stage_task {
  messages::round_number round;
  bool evaluates = false;
  messages::tensor parameters;
  member_report closed{};
};

/// Whether the host of any stage of this pipeline is known to be gone.
bool is_pipeline_broken(const plan& run, std::size_t pipeline);

/// An ordinary node in the mesh of those that hold the same part. Within that mesh, nodes have the
/// numbers of their pipelines; outside this class, those of the swarm.
class part_holder {
 public:
  /// `from`: the parameters, and after round 0 the node's saved state.
  part_holder(const stage_context& of, std::shared_ptr<const plan> swarm, member_report from,
              std::size_t incarnation);

  void hear(const messages::letter& what, messages::time_point now, effects& out);
  /// The first call starts the node.
  void wake(messages::time_point now, effects& out);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const {
    return node_->next_deadline();
  }

  /// In their order. The owner removes those that are done.
  std::deque<stage_task>& tasks() { return tasks_; }
  /// Answers a task to train; `wake` must follow. Figures without rows: nothing was trained.
  void propose(messages::tensor parameters, const pass_figures& figures);
  /// Whether it has restarted, and has not yet taken its peers' parameters.
  [[nodiscard]] bool is_outdated() const;
  /// Whether it has gone on without them, and nobody has trained its part since.
  [[nodiscard]] bool has_lost_progress() const;

 private:
  struct shared_state;
  class trained_part;

  [[nodiscard]] messages::node_id in_swarm(messages::node_id in_mesh) const;
  void copy_presence(messages::time_point now);
  void carry_out(effects& done, effects& out);

  const stage_context* of_;
  std::shared_ptr<const plan> swarm_;
  std::shared_ptr<plan> mesh_;
  std::shared_ptr<shared_state> shared_;
  std::optional<node> node_;
  std::deque<stage_task> tasks_;
  bool has_started_ = false;
};

}  // namespace starling::actors

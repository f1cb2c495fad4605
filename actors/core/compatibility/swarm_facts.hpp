#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

/// What is known about a run besides its options.
struct run_context {
  enum class stage : unsigned char {
    swarm,  ///< The builder has a swarm, but not yet what it trains or minimises.
    task,   ///< That is known too, but not how it is run.
    run,    ///< The members below are known too.
  };
  stage known = stage::task;
  bool virtual_time = false;
  std::string host{};      ///< The host that this process is; empty: it holds all nodes.
  bool site_data = false;  ///< Each node or host has its own data files.
  /// The keys that do not have their default, among those that a pattern names: one key, or
  /// "section.*". Empty: no key counts as set.
  std::function<std::vector<std::string>(std::string_view pattern)> keys_set{};
};

/// What the conditions of the compatibility table are evaluated on. Refers to its arguments.
struct swarm_facts {
  /// `described` needs its options, graph and rules.
  swarm_facts(const plan& described, const plug_ins& plugged, const run_context& known);

  const plan& run;
  const swarm_options& options;
  const plug_ins& own;
  const run_context& context;
  bool tree;                    ///< A star or a hierarchy.
  bool asynchronous;            ///< Rounds wait for nobody.
  bool reinforcement;           ///< The strategy is one of the library's reinforcement learners.
  bool searches;                ///< An objective is minimised, by particles or by gradient descent.
  bool particles;               ///< By a swarm optimizer.
  bool learns;                  ///< The library holds a model and data, and nodes train on these.
  bool external;                ///< Python clients or other programs do the training.
  bool gradients;               ///< The library's own gradient strategy does the work.
  strategy::local_work work{};  ///< Of the gradient strategy in the options, else the defaults.
  bool sharded = false;

  [[nodiscard]] bool task_known() const { return context.known != run_context::stage::swarm; }
  [[nodiscard]] bool run_known() const { return context.known == run_context::stage::run; }
  template <class Kind>
  [[nodiscard]] bool strategy_is() const {
    return std::holds_alternative<Kind>(options.strategy);
  }
  /// Whether this step precedes the first rule or a later one.
  [[nodiscard]] bool uses_step(before step) const;
  /// Whether this process runs an adversary; false where that is not known yet.
  [[nodiscard]] bool runs_adversary() const;
  /// Whether the root of a tree has nodes in its process that can evaluate its model for it.
  [[nodiscard]] bool nodes_evaluate_for_root() const;
};

}  // namespace starling::actors

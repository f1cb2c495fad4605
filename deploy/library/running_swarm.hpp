#pragma once

#include <chrono>
#include <cstdint>
#include <memory>

#include "actors/core/control/run_control.hpp"
#include "actors/core/plan/run_settings.hpp"

namespace starling {

namespace deploy {
class swarm_session;
}  // namespace deploy

/// The swarm's model after a round.
struct round_model {
  std::uint64_t round = 0;
  messages::tensor parameters{};
};

/// Nodes that `add_nodes` has accepted. They are numbered consecutively.
struct added_nodes {
  messages::node_id first{};
  std::uint64_t round = 0;  ///< The first in which they work.
};

/// A swarm that runs in the background; see `training::start`. Destroying it stops the swarm and
/// waits for its threads.
///
/// Any thread may use it. So may an observer, but it must not wait for the swarm or destroy it.
class running_swarm {
 public:
  running_swarm(running_swarm&&) noexcept;
  running_swarm& operator=(running_swarm&&) noexcept;
  ~running_swarm();

  /// Blocks until the run is over; may be repeated. Throws: what `training::run` throws.
  run_result wait();
  /// Whether the run has ended within this time.
  [[nodiscard]] bool wait_for(std::chrono::milliseconds limit) const;
  /// Asks the run to end, paused or not. Its result is that of the last evaluated round.
  void stop();

  /// Steps that have begun finish, and no other begins. Deadlines wait too.
  /// Throws: invalid_swarm on a host or with firmware, whose peers would not wait.
  void pause();
  void resume();

  /// Of the last evaluated round; empty before the first.
  [[nodiscard]] round_model model() const;

  /// Adds an observer of the rounds from now on, as `training::on_round` does. Returns its number.
  std::uint64_t observe(actors::round_callback observer);
  /// A round that is being reported may still reach it.
  void remove_observer(std::uint64_t number);

  /// How many node numbers are in use, by removed nodes too. Blocks until the swarm is prepared.
  [[nodiscard]] std::size_t nodes() const;
  /// The new nodes start from the swarm's model. Blocks while the larger swarm is prepared.
  /// Errors: why the swarm cannot grow so; it then goes on as it was.
  messages::result<added_nodes, std::string> add_nodes(std::size_t count);
  /// Returns the first round without the node.
  /// Errors: why the swarm cannot do without it, such as the bound of its rule.
  run_control::changed remove_node(messages::node_id node);
  /// For other changes. Blocks until the swarm is prepared.
  [[nodiscard]] std::shared_ptr<run_control> control() const;

 private:
  friend class training;
  struct background;
  explicit running_swarm(std::unique_ptr<background> run);

  std::unique_ptr<background> run_;
};

}  // namespace starling

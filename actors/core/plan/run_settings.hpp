#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>

#include "actors/core/reports/run_result.hpp"
#include "transports/link/link.hpp"

namespace caf {
class actor_system;
}  // namespace caf

namespace starling::actors {

struct checkpoint;
struct host_settings;
class pause_switch;
struct prepared;

/// Called after each closed round, on the monitor's thread.
using round_callback = std::function<void(const round_report&)>;
/// Called after a round whose checkpoint is complete, on the monitor's thread.
using checkpoint_callback = std::function<void(const checkpoint&)>;

/// How a plan is run.
struct run_settings {
  bool virtual_time = false;  ///< One thread, a simulated clock, the same trace for the same seed.
  std::size_t threads = 0;    ///< Scheduler threads; 0: one per core.
  round_callback on_round;
  checkpoint_callback on_checkpoint;
  std::function<void()> on_spawned;  ///< Once, when all members exist and none has begun.
  transports::link_factory links;    ///< Empty: as `options.emulate` says.
  /// Of a plan that has a `home`: how this process reaches the others and is reached.
  std::shared_ptr<const host_settings> host{};
  const std::atomic<bool>* interrupt = nullptr;  ///< Looked at about twenty times a second.
  /// Once, when the members have ended and the other hosts are still connected. It may complete
  /// the result.
  std::function<void(run_result&)> on_result{};
  /// The application's system, which then holds the actors. Hosts and virtual time need their own.
  caf::actor_system* system = nullptr;
  std::shared_ptr<pause_switch> pause{};
  /// Gets the model of each round that has one, before `on_round`.
  std::function<void(std::uint64_t round, const messages::tensor&)> on_model{};
  /// Called between two rounds with the larger swarm that is about to go on.
  std::function<void(const prepared&)> on_growth{};
};

}  // namespace starling::actors

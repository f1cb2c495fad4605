#pragma once

#include <memory>
#include <string>
#include <vector>

#include "deploy/fleet/cluster/cluster_run.hpp"
#include "deploy/fleet/cluster/host_progress.hpp"
#include "deploy/fleet/fleet_file.hpp"

namespace starling::deploy {

/// A scheduler, for one run. Every function throws runtime_error with the scheduler's own words.
class engine {
 public:
  engine() = default;
  engine(const engine&) = delete;
  engine& operator=(const engine&) = delete;
  virtual ~engine() = default;

  /// What `submit` would hand over, without keys. Needs neither the run's folder nor the cluster.
  [[nodiscard]] virtual std::string plan(const fleet& hosts) const = 0;
  /// Throws what the cluster would reject, and changes nothing there.
  virtual void check(const fleet& hosts) = 0;
  /// Hosts go on from what an earlier submission of the run has saved.
  virtual void submit() = 0;
  [[nodiscard]] virtual std::vector<host_progress> look() = 0;
  /// The whole lines that a host has logged since the last call; at first only the latest ones.
  [[nodiscard]] virtual std::string read_log(std::size_t host) = 0;
  /// Has the hosts save and end, and waits for that. Their logs are then in the run's folder.
  virtual void stop() = 0;
  /// After that: brings the hosts' working folders there, too.
  virtual void fetch() = 0;
  /// Deletes all that the cluster keeps of the run.
  virtual void remove() = 0;
};

std::unique_ptr<engine> slurm_engine(const cluster_run& run);
std::unique_ptr<engine> kubernetes_engine(const cluster_run& run);

inline std::unique_ptr<engine> engine_of(const cluster_run& run) {
  return run.engine == engine_kind::slurm ? slurm_engine(run) : kubernetes_engine(run);
}

/// Fills in the context and the namespace that kubectl would use now, where they are empty.
void pin_kubernetes_context(kubernetes_choices& choices);

}  // namespace starling::deploy

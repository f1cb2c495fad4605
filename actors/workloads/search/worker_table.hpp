#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/effects.hpp"
#include "actors/workloads/search/search_environment.hpp"

namespace starling::actors {

/// What the coordinator of a shared search knows of its particles, and which gets which point.
///
/// A status says all that its particle holds, so lost, repeated and late messages and a restart of
/// either side are all handled by comparing it with this table.
class worker_table {
 public:
  worker_table(const plan& run, const search_plan& search);

  /// Records the results that the status has.
  void hear(messages::node_id from, const messages::particle_status& status,
            optimizers::shared_search& search, messages::time_point now, effects& out);
  /// Takes their points from the particles that are silent or overdue.
  void expire(optimizers::shared_search& search, messages::time_point now);
  /// This process has not run for a while, so the silence was its own.
  void excuse_silence(messages::time_point now);
  void assign(optimizers::shared_search& search, messages::time_point now, effects& out);

  [[nodiscard]] bool is_live(messages::node_id node) const {
    return workers_[node.value].state != worker_state::unknown;
  }
  [[nodiscard]] std::size_t live() const { return live_; }

 private:
  enum class worker_state : unsigned char { unknown, idle, busy };
  struct worker {
    optimizers::search_worker who;
    worker_state state = worker_state::unknown;
    std::uint64_t start = 0;
    std::uint64_t earlier_start = 0;
    std::uint64_t sequence = 0;
    std::vector<std::uint64_t> held{};
    messages::evaluation_order order{};  ///< The last one, to be sent again.
    messages::time_point heard_at{};
    std::optional<messages::time_point> due{};
    bool is_overdue = false;
  };
  /// A host whose calls all fail at once would otherwise take most of the budget.
  struct party_health {
    unsigned failures_in_a_row = 0;
    std::uint64_t probe_at = 0;  ///< The size of the journal at which it gets another point.

    [[nodiscard]] bool is_failing() const { return failures_in_a_row >= 5; }
  };

  void set_state(worker& one, worker_state state);
  void take_back(worker& one, optimizers::shared_search& search);
  void adopt(worker& one, const messages::particle_status& status,
             optimizers::shared_search& search) const;
  void record(worker& one, const messages::particle_status& status,
              optimizers::shared_search& search);
  bool give_order(worker& one, std::size_t points_max, optimizers::shared_search& search,
                  messages::time_point now, effects& out);
  [[nodiscard]] std::size_t points_per_order(const optimizers::shared_search& search) const;
  [[nodiscard]] bool has_healthy_worker() const;
  void send_order(const worker& one, effects& out) const;

  const plan* plan_;
  const search_plan* search_;
  std::vector<worker> workers_;
  std::set<std::uint32_t> idle_;
  std::size_t live_ = 0;
  std::map<std::string, party_health> parties_;
  std::optional<double> longest_seconds_;  ///< Of recent calls.
};

}  // namespace starling::actors

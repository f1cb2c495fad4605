#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/core/reports/program_run.hpp"

namespace starling::actors {

struct checkpoint;

/// What a member of a shared search adds to its report.
struct search_step {
  search_counts counts{};
  std::optional<stop_reason> end{};  ///< Only from the coordinator, in its last report.
  std::string detail{};
  std::uint64_t workers = 0;  ///< Those that answer.
};

/// What a swarm's actors know of a shared search. actors/workloads implements it. Thread-safe.
class search_run {
 public:
  virtual ~search_run() = default;

  [[nodiscard]] virtual std::unique_ptr<program_member> make_member(
      messages::node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation) = 0;
  /// From now on calls run on threads of their own, and `wake` is told whose has ended. Without
  /// this, as on virtual time, a particle waits for each call. `interrupt` may be null.
  virtual void connect(std::function<void(messages::node_id)> wake,
                       const std::atomic<bool>* interrupt) = 0;
  /// Ends the calls that are running, and waits for them until their time limit.
  virtual void disconnect() = 0;
  /// On another host than the coordinator's: whether its last status has come.
  [[nodiscard]] virtual bool has_last_status() const = 0;
  /// Puts the journal in place of the members' states.
  virtual void save(checkpoint& into) const = 0;
  /// Adds the outcome and its warnings, once the members have ended.
  virtual void complete(run_result& result) const = 0;
};

}  // namespace starling::actors

#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <mutex>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/search_run.hpp"
#include "actors/workloads/search/evaluator_driver.hpp"

namespace starling::actors {

/// In a checkpoint's notes; its value is the version of the journal's format.
inline constexpr const char* journal_note = "journal";

/// One process's part in a shared search: the journal, which outlasts a restart of the coordinator,
/// and the calls of the objective.
class running_search final : public search_run, public search_environment {
 public:
  using entries = std::span<const std::shared_ptr<const optimizers::journal_entry>>;

  running_search(search_plan search, search_options options, objective_calls::terms calls,
                 optimizers::journal earlier);

  // Set before the run.
  std::function<void(entries)> on_entries;
  std::function<void(const std::string&, run_cause)> on_news;
  /// Differs between the processes that a host runs one after the other.
  std::uint64_t process_number = 0;

  [[nodiscard]] std::unique_ptr<program_member> make_member(messages::node_id id,
                                                            std::shared_ptr<const plan> shared,
                                                            std::size_t incarnation) override;
  void connect(std::function<void(messages::node_id)> wake,
               const std::atomic<bool>* interrupt) override;
  void disconnect() override { calls_->disconnect(); }
  [[nodiscard]] bool has_last_status() const override;
  void save(checkpoint& into) const override;
  void complete(run_result& result) const override;

  [[nodiscard]] const search_plan& search() const override { return search_; }
  [[nodiscard]] optimizers::journal saved_journal() const override;
  void append(entries added) override;
  void note(const messages::search_status& status) override;
  void tell(const std::string& text, run_cause cause) override;

  /// Whether the last `save` had all entries.
  [[nodiscard]] bool is_saved() const { return checkpointed_ == saved_journal().size(); }

 private:
  search_plan search_;
  search_options options_;
  std::shared_ptr<objective_calls> calls_;
  std::atomic<std::uint64_t> particles_started_ = 0;
  std::atomic<bool> has_coordinator_ = false;
  mutable std::atomic<std::size_t> checkpointed_ = 0;
  mutable std::mutex mutex_;
  optimizers::journal journal_;
  messages::search_status last_status_;
  /// With other best points, the latest first. Hosts that stop together may agree on one of these.
  std::deque<messages::search_status> earlier_statuses_;
};

}  // namespace starling::actors

#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "actors/core/reports/search_run.hpp"
#include "actors/workloads/search/worker_table.hpp"

namespace starling::actors {

/// The root of a shared search: it holds the population, saves each result before it hands out the
/// next points, and reports the rounds. After a restart it goes on from the journal.
class search_coordinator final : public program_member {
 public:
  search_coordinator(messages::node_id self, std::shared_ptr<const plan> shared,
                     search_environment& process);

  void start(messages::time_point now, effects& out) override;
  void hear(const messages::letter& what, messages::time_point now, effects& out) override;
  void wake(messages::time_point now, effects& out) override;
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const override;

 private:
  void step(messages::time_point now, effects& out);
  void evaluate_directly(effects& out);
  void save();
  void report_round(effects& out);
  member_report report_of(std::uint64_t round, search_step step);
  void report_earlier_senders(effects& out) const;
  void begin_ending(search_step ending, messages::time_point now, effects& out);
  [[nodiscard]] search_step ending_of(optimizers::search_end end) const;
  [[nodiscard]] std::uint64_t last_round() const;
  void send_status(messages::node_id to, effects& out) const;

  messages::node_id self_;
  std::shared_ptr<const plan> plan_;
  search_environment* process_;
  optimizers::shared_search search_;
  worker_table workers_;
  std::size_t saved_;     ///< Entries.
  std::size_t reported_;  ///< Entries.
  std::uint64_t reported_round_;
  bool has_told_of_failure_ = false;

  std::optional<messages::time_point> tick_at_;  ///< None before the start and after the end.
  messages::time_point holds_until_;             ///< Particles may still have points from before.
  messages::time_point worked_at_;
  std::optional<search_step> ending_;
  std::set<messages::node_id> unaware_of_end_;
  messages::time_point ends_at_;
};

}  // namespace starling::actors

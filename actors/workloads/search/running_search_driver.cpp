#include "actors/workloads/search/running_search_driver.hpp"

#include <algorithm>
#include <utility>

#include "actors/workloads/search/search_coordinator.hpp"
#include "actors/workloads/search/search_outcome.hpp"
#include "actors/workloads/search/search_particle.hpp"
#include "optimizers/search/shared/journal_bytes.hpp"

namespace starling::actors {

running_search::running_search(search_plan search, search_options options,
                               objective_calls::terms calls, optimizers::journal earlier)
    : search_(std::move(search)),
      options_(std::move(options)),
      calls_(std::make_shared<objective_calls>(std::move(calls))),
      journal_(std::move(earlier)) {}

std::unique_ptr<program_member> running_search::make_member(messages::node_id id,
                                                            std::shared_ptr<const plan> shared,
                                                            std::size_t incarnation) {
  if (id.value >= shared->graph->nodes()) {
    has_coordinator_ = true;
    return std::make_unique<search_coordinator>(id, std::move(shared), *this);
  }
  const auto start = messages::substream(process_number, "particle", ++particles_started_) | 1U;
  return std::make_unique<search_particle>(search_particle::identity{id, start, incarnation},
                                           std::move(shared), *this, calls_->make_evaluator(id));
}

void running_search::connect(std::function<void(messages::node_id)> wake,
                             const std::atomic<bool>* interrupt) {
  calls_->connect(std::move(wake), interrupt);
}

bool running_search::has_last_status() const {
  const std::scoped_lock lock(mutex_);
  return last_status_.is_last;
}

void running_search::save(checkpoint& into) const {
  const auto all = saved_journal();
  into.states.assign(1, {});
  into.memories = {optimizers::journal_bytes(all)};
  into.extras.clear();
  into.notes[journal_note] = "1";
  checkpointed_ = all.size();
}

void running_search::complete(run_result& result) const {
  const std::scoped_lock lock(mutex_);
  if (has_coordinator_) {
    const bool has_agreed_stop = result.agreed && !result.agreed->signatures.empty() &&
                                 result.stopped_by == stop_reason::interrupted;
    add_search_outcome(has_agreed_stop ? entries_with_best(journal_, result.model) : journal_,
                       search_.terms, options_, result);
  } else {
    const auto earlier =
        std::ranges::find(earlier_statuses_, result.model, &messages::search_status::best_point);
    const bool is_earlier =
        earlier != earlier_statuses_.end() && result.model != last_status_.best_point;
    add_search_outcome(is_earlier ? *earlier : last_status_, search_.terms, options_, result);
  }
  if (const auto count = calls_->left_running(); count > 0) {
    result.warn(run_cause::code_warning,
                std::to_string(count) + (count == 1 ? " call is" : " calls are") +
                    " still running after the time limit, because only a process can be "
                    "ended\nhint: use a program, or processes=True in Python");
  }
}

optimizers::journal running_search::saved_journal() const {
  const std::scoped_lock lock(mutex_);
  return journal_;
}

void running_search::append(entries added) {
  if (on_entries) on_entries(added);
  const std::scoped_lock lock(mutex_);
  journal_.insert(journal_.end(), added.begin(), added.end());
}

void running_search::note(const messages::search_status& status) {
  constexpr std::size_t earlier_max = 16;
  const std::scoped_lock lock(mutex_);
  if (!status.is_last && status.round < last_status_.round) return;
  if (status.best_point != last_status_.best_point) earlier_statuses_.push_front(last_status_);
  if (earlier_statuses_.size() > earlier_max) earlier_statuses_.pop_back();
  last_status_ = status;
}

void running_search::tell(const std::string& text, run_cause cause) {
  if (on_news) on_news(text, cause);
}

}  // namespace starling::actors

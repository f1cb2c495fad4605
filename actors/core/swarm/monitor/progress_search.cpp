// The rounds of a shared search, which its coordinator closes and ends by itself.

#include <algorithm>
#include <bit>

#include "actors/core/plan/host_services.hpp"
#include "actors/core/reports/search_run.hpp"
#include "actors/core/swarm/monitor/progress.hpp"

namespace starling::actors {

std::vector<round_report> progress::add_search_step(const member_report& report,
                                                    messages::time_point now) {
  const auto& step = *report.search;
  if (agreement_) agreement_->count_senders(report);
  count_refusals(report);
  if (report.what == member_report::kind::written) return {};
  if (report.round.value + 1 >= first_open_) {
    result_.model = report.model;
    result_.loss = report.loss;
    result_.rounds = report.round.value;
  }
  stopped_by_ = step.end;
  result_.detail = step.detail;
  if (report.round.value < first_open_) return {};
  first_open_ = report.round.value + 1;

  round_report closed;
  closed.round = report.round.value;
  closed.loss = closed.loss_min = closed.loss_max = report.loss;
  closed.accuracy = closed.accuracy_min = closed.accuracy_max = closed.train_loss = unknown_figure;
  closed.evaluations = report.worked;
  closed.accepted = report.accepted;
  closed.refused = std::exchange(refused_since_, {});
  closed.live_nodes = step.workers;
  closed.seconds = std::chrono::duration<double>(now - std::exchange(last_closed_, now)).count();
  const std::uint64_t bytes = plan_->counters->bytes_sent;
  closed.bytes = bytes - std::exchange(bytes_before_, bytes);
  closed.search = step.counts;
  if (plan_->metrics && !report.model.empty())
    result_.metrics = closed.metrics = plan_->metrics(report.model);
  if (plan_->on_round_model && !report.model.empty())
    plan_->on_round_model(closed.round, report.model);
  result_.per_round.push_back(closed);
  // A checkpoint has the whole journal, and the log each call since, so a long one is saved rarely.
  constexpr std::uint64_t short_journal_max = 4096;
  const bool is_due =
      std::has_single_bit(result_.per_round.size()) ||
      (step.counts.evaluations <= short_journal_max && plan_->checkpointed(report.round));
  if (plan_->options.checkpoint.enabled() && !stopped() && is_due)
    assemble_checkpoint(report.round);
  return {closed};
}

void progress::save_ended_search() {
  if (!plan_->search || !plan_->options.checkpoint.enabled() || !over() ||
      std::exchange(has_saved_search_, true))
    return;
  assemble_checkpoint({std::max<std::uint64_t>({result_.rounds, plan_->rounds_before(), 1})});
}

}  // namespace starling::actors

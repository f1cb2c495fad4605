// The checkpoints that become due as rounds close, and the monitor's own part in them.

#include <algorithm>
#include <cmath>
#include <utility>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/checkpoint/live_changes.hpp"
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/checkpoint/saved_reader.hpp"
#include "actors/core/checkpoint/saved_rules.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/reports/search_run.hpp"
#include "actors/core/swarm/monitor/progress.hpp"

namespace starling::actors {

void progress::assemble_checkpoint(messages::round_number number) {
  const auto began = plan_->pace ? plan_->pace->now() : messages::time_point();
  // A host that joins late passes many rounds at once, all with the same states.
  if (!due_.empty() && !saved_.changed_by(number)) due_.pop_back();
  auto next = saved_.assemble(number);
  saved_round_ = number.value;
  next.host = host_name(*plan_);
  saved_progress so_far{best_, in_vain_, {}};
  next.notes = plan_->checkpoint_notes;
  note_live_changes(*plan_, next);
  note_rules(*plan_, next);
  note_reader(*plan_, next);
  modules().checkpoint_notes(*plan_, next.notes);
  if (agreement_) agreement_->save_into(next.notes);
  saved_nonce_ = next.note("nonce");
  if (plan_->search) plan_->search->save(next);
  // The model lets a run go on after its sites or rows have changed. A large one is not worth it.
  constexpr std::size_t spare_parameters_max = std::size_t{1} << 20U;
  // It is needed where a new list of hosts deals shared data anew.
  const bool may_be_dealt = plan_->lists && !plan_->external && !next.notes.contains("notices");
  // And where files may gain or lose rows. Models of a corpus are too large to be held twice.
  const auto& data = plan_->options.data;
  const bool rows_may_change = next.notes.contains("rows") &&
                               !std::holds_alternative<dataset::digits>(data) &&
                               !std::holds_alternative<dataset::text>(data);
  const bool spare = plan_->agreement && (result_.model.size() <= spare_parameters_max ||
                                          may_be_dealt || rows_may_change);
  if (!result_.model.empty() &&
      (plan_->best_wins() || spare || stopped_by_ == stop_reason::loss_reached)) {
    so_far.best_point = latest_figures();
    if (plan_->best_wins()) so_far.best_point.round = number.value;
  }
  if (so_far.best.round != 0 || !so_far.best.model.empty() || so_far.best_point.round != 0 ||
      before_absence_) {
    archive a;
    a(so_far);
    if (!best_.personal_models.empty() || before_absence_) a(so_far.best.personal_models);
    if (before_absence_) a(*before_absence_);
    next.progress = a.take();
  }
  if (!plan_->best_wins() && !plan_->split && !plan_->program) {
    const auto result = best_.model.empty() ? latest_figures() : best_;
    next.model = result.model;
    next.model_round = result.round;
    if (plan_->personal_in_round && !result.model.empty())
      next.personal = plan_->personal_in_round(result.model, result.personal_models);
  }
  due_.push_back(std::make_shared<const checkpoint>(std::move(next)));
  if (plan_->pace) plan_->pace->count_write(began);
}

void progress::save_last_round() {
  const auto last = std::min(kept_round_, result_.rounds);
  if (active_pace(*plan_) != nullptr && last > std::max(saved_round_, plan_->rounds_before()))
    assemble_checkpoint({last});
}

void progress::save_if_due(messages::round_number closed) {
  auto* const pace = active_pace(*plan_);
  // Nothing resumes from the last round, and its model may not have been agreed yet. So the round
  // before it stays kept, and its own checkpoint waits for the agreement.
  const bool is_last = closed.value >= plan_->options.rounds.max;
  owes_last_checkpoint_ =
      agreement_ && plan_->options.checkpoint.automatic && pace != nullptr && is_last;
  if (plan_->evaluated(closed)) unevaluated_.clear();
  bool is_due = plan_->checkpointed(closed);
  if (!is_last && is_kept(*plan_, closed)) kept_round_ = closed.value;
  if (!is_last && pace != nullptr && !stopped())
    is_due = pace->round_closed(closed, is_due, *plan_->live.gate);
  if (is_due && !owes_last_checkpoint_) assemble_checkpoint(closed);
  if (plan_->pace && !is_last) saved_.forget_before(closed, {kept_round_});
}

void progress::take_unevaluated_models() {
  const auto every = plan_->options.evaluation.every;
  if (unevaluated_.empty() || result_.rounds <= last_evaluated_ ||
      (every != 0 && result_.rounds >= every))
    return;
  open_round latest;
  for (auto& [member, model] : std::exchange(unevaluated_, {}))
    latest.verdicts.push_back({member, unknown_figure, unknown_figure, std::move(model)});
  round_report figures;
  figures.round = last_evaluated_ = result_.rounds;
  // Nodes may be a round apart, which says nothing about the finished rounds.
  const bool differed = models_differed_;
  judge_models(figures, latest);
  models_differed_ = differed;
  if (!plan_->evaluate || !std::isnan(result_.loss)) return;
  const auto judged = plan_->evaluate(result_.model);
  result_.loss = judged.loss;
  result_.accuracy = judged.accuracy;
}

std::shared_ptr<const checkpoint> progress::take_checkpoint() {
  save_ended_search();
  if (due_.empty()) return nullptr;
  auto first = std::move(due_.front());
  due_.pop_front();
  return first;
}

void progress::resume(const checkpoint& from) {
  saved_.resume(from);
  const auto so_far = progress_of(from).value_or(saved_progress{});
  if (plan_->options.rounds.patience > 0) {
    best_ = so_far.best;
    in_vain_ = so_far.without_improvement;
    before_absence_ = so_far.before_absence;
  }
  if (so_far.best_point.round == 0) return;
  last_evaluated_ = so_far.best_point.round;
  result_.metrics = so_far.best_point.metrics;
  result_.model = so_far.best_point.model;
  result_.loss = so_far.best_point.loss;
  result_.accuracy = so_far.best_point.accuracy;
  result_.accuracy_min = so_far.best_point.accuracy_min;
}

void progress::follow_term() {
  if (!plan_->has_backup_roots()) return;
  const auto term = plan_->presence->term.load();
  if (std::exchange(term_, term) == term || !agreement_->change_term(term) || !term || !term->from)
    return;
  const auto& from = *term->from;
  open_.clear();
  undecided_.clear();
  give_up_at_.reset();
  stopped_by_.reset();
  first_open_ = from.round + 1;
  begun_ = from.round > 0;
  bytes_before_ = plan_->counters->bytes_sent;
  result_.rounds = from.round;
  std::erase_if(result_.per_round, [&](const auto& one) { return one.round > from.round; });
  best_ = from.best;
  before_absence_.reset();
  in_vain_ = from.without_improvement;
  if (!from.stopped_by) return;
  stopped_by_ = static_cast<stop_reason>(*from.stopped_by);
  if (best_.model.empty() && !from.model.empty()) best_ = evaluate_model(from.model, from.round);
  best_.round = from.best.round;
}

std::shared_ptr<const progress> progress::unfinished() const {
  if (stopped_by_ != stop_reason::rounds_done || plan_->live.gate->successor() == nullptr)
    return nullptr;
  auto copy = std::make_shared<progress>(*this);
  copy->plan_.reset();  // it owns the handover, which owns the copy
  if (model().empty()) copy->result_.model = plan_->model_in(plan_->initial);
  return copy->model().empty() ? nullptr : copy;
}

void progress::continue_after(const progress& earlier) {
  const auto lasting = [](auto& self) {
    return std::tie(self.result_, self.best_, self.in_vain_, self.last_evaluated_, self.shares_,
                    self.bytes_before_, self.worked_before_, self.positions_kept_,
                    self.failed_in_a_row_, self.usual_noted_, self.models_differed_,
                    self.wrongly_shaped_, self.ever_silent_);
  };
  lasting(*this) = lasting(earlier);
  result_.nodes = plan_->graph->nodes();
  last_closed_ = started_ + earlier.elapsed();
}

void progress::resume_snapshot(const checkpoint& from, archive& a, messages::time_point now) {
  saved_.resume(from);
  reported_before_ = from.round.value;
  started_ = now;
  exchange(a);
  result_.rounds = std::max(reported_before_, first_open_ - 1);
  if (first_open_ == 0 || members_live_ > down_.size()) a.reject();
  if (plan_->options.rounds.patience > 0) return;
  best_ = {};
  before_absence_.reset();
  in_vain_ = 0;
}

void progress::exchange(archive& a) {
  // The top bit of the last field says that more follows than earlier snapshots have.
  constexpr auto more = std::uint64_t{1} << 63U;
  constexpr auto personal = more >> 1U;
  in_vain_ |= best_.personal_models.empty() ? more : more | personal;
  a(saved_fields(*this));
  if ((in_vain_ & more) != 0) {
    a(verdicts_since_);
    for (auto& r : open_) a(r.used, r.silent);
  }
  if ((in_vain_ & personal) != 0) a(best_.personal_models);
  in_vain_ &= ~(more | personal);
}

}  // namespace starling::actors

// When the run ends, and what its result is: alone, or in agreement with other hosts.
#include <algorithm>
#include <cmath>

#include "actors/core/checkpoint/last_result.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/external/metric_names.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/jury/defence.hpp"
#include "actors/core/plan/board_gateway.hpp"
#include "actors/core/plan/metric_pooling.hpp"
#include "actors/core/plan/monitored_figure.hpp"
#include "actors/core/plan/personal_history_driver.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/reports/split_run.hpp"
#include "actors/core/swarm/monitor/deadline_advice.hpp"
#include "actors/core/swarm/monitor/progress.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {

using messages::time_point;

namespace {

void take_figures(const evaluated_round& from, run_result& into) {
  into.loss = from.loss;
  into.accuracy = from.accuracy;
  into.accuracy_min = from.accuracy_min;
  into.model = from.model;
  into.metrics = from.metrics;
}

}  // namespace

evaluated_round progress::latest_figures() const {
  return {last_evaluated_, result_.loss,    result_.accuracy, result_.accuracy_min,
          result_.model,   result_.metrics, node_models_,     personal_models_};
}

void progress::take_round(const evaluated_round& figures) {
  take_figures(figures, result_);
  last_evaluated_ = figures.round;
  node_models_ = figures.node_models;
  personal_models_ = figures.personal_models;
}

std::uint64_t progress::examples_to_share(double loss, double accuracy) const {
  if (std::isnan(loss) && std::isnan(accuracy)) return 0;
  return plan_->external && !plan_->evaluate ? examples_evaluated_ : plan_->held_out_examples;
}

evaluated_round progress::evaluate_model(const messages::tensor& model, std::uint64_t round) const {
  evaluated_round figures{round, unknown_figure, unknown_figure, unknown_figure, model};
  if (plan_->evaluate) {
    const auto judged = plan_->evaluate(model);
    figures.loss = judged.loss;
    figures.accuracy = figures.accuracy_min = judged.accuracy;
  } else if (plan_->external) {
    const auto measured =
        plan_->external->evaluate_model(model, {round}, plan_->liars_tolerated({round}));
    examples_evaluated_ = measured.evaluation.examples.value;
    figures.loss = measured.evaluation.value_of("loss");
    figures.accuracy = measured.evaluation.value_of("accuracy");
    figures.accuracy_min = measured.accuracy.min;
    figures.metrics = shown_metrics(measured.evaluation.metrics, {});
  }
  return figures;
}

bool progress::is_about_to_evaluate_start() const {
  return !begun_ && !stopped() && first_open_ <= 1 && reported_before_ == 0 &&
         plan_->options.rounds.patience > 0 && plan_->starts_trained && !plan_->initial.empty();
}

void progress::choose_personal_models() const {
  if (plan_->personal_models) plan_->personal_models->choose(best_.personal_models);
}

void progress::begin(time_point now) {
  const auto patience = plan_->options.rounds.patience;
  round_report report;
  if (first_open_ > 1 || reported_before_ > 0) {
    if (first_open_ <= reported_before_ || (agreement_ && agreement_->follows_root())) return;
    const auto figure = [this](const char* pooled, double own) {
      const auto found = result_.metrics.find(pooled);
      return pools_evaluations() && found != result_.metrics.end() ? found->second : own;
    };
    report.loss = figure("pooled_loss", result_.loss);
    report.accuracy = figure("pooled_accuracy", result_.accuracy);
    check_goal(report);
    if (!stopped() && patience > 0 && in_vain_ >= patience)
      stopped_by_ = stop_reason::no_improvement;
    if (stopped()) result_.rounds = first_open_ - 1;
    return;
  }
  if (patience == 0 || !plan_->starts_trained || plan_->initial.empty()) return;
  auto start = evaluate_model(plan_->model_in(plan_->initial), 0);
  report.loss = start.loss;
  report.accuracy = report.accuracy_min = start.accuracy;
  report.metrics = start.metrics;
  if (plan_->personal_models) start.personal_models.resize(1);  // nobody has trained
  if (pools_evaluations()) return share_evaluation({report, {}, std::move(start)}, now);
  if (!std::isnan(monitored_figure(plan_->options.rounds, start))) best_ = std::move(start);
}

void progress::conclude(judged_round judged, std::vector<round_report>& closed) {
  auto& report = judged.report;
  const auto& r = judged.round;
  take_round(judged.figures);
  if (!pools_evaluations()) {
    check_goal(report);
    if (!r.verdicts.empty()) check_patience(report);
  } else if (!r.verdicts.empty() || report.round == 0) {
    decide_on_pooled(report);
  }
  if (report.round == 0) return;  // the starting model
  if (plan_->on_round_model && !r.verdicts.empty() && !result_.model.empty())
    plan_->on_round_model(report.round, result_.model);
  result_.rounds = report.round;
  result_.per_round.push_back(report);
  report.counted = r.shares.mean(*plan_->graph);
  shares_.add(report.counted);
  if (!stopped()) check_failures(r);
  if (!stopped() && report.round == plan_->last_round()) stopped_by_ = stop_reason::rounds_done;
  if (term_ && !stopped()) agreement_->replicate(report.round, best_, in_vain_);
  save_if_due({report.round});
  closed.push_back(std::move(report));
}

bool progress::pools_evaluations() const {
  return agreement_ && may_stop_early(plan_->options.rounds) && !plan_->best_wins();
}

void progress::share_evaluation(judged_round judged, time_point now) {
  const auto& report = judged.report;
  judged.due = now;
  if (report.round == 0 || plan_->evaluated({report.round})) {
    const auto& rounds = plan_->options.rounds;
    const double second =
        monitors_own_metric(rounds) ? monitored_figure(rounds, report) : report.accuracy;
    agreement_->share_evaluation(report.round,
                                 {report.loss, second, examples_to_share(report.loss, second)});
    if (!agreement_->follows_root()) judged.due += plan_->options.hosts.silence_max / 2;
  }
  undecided_.push_back(std::move(judged));
}

void progress::decide_on_pooled(round_report& report) {
  if (agreement_->follows_root()) return;
  const auto& rounds = plan_->options.rounds;
  const std::string second =
      "pooled_" + (monitors_own_metric(rounds) ? name_of_mean(rounds.monitor) : "accuracy");
  const auto present = agreement_->pooled(report.round, false);
  for (const auto& [name, value] :
       {std::pair(std::string("pooled_loss"), present.loss), std::pair(second, present.accuracy)}) {
    if (!std::isnan(value)) result_.metrics[name] = report.metrics[name] = value;
  }
  auto pooled = report;
  pooled.loss = present.loss;
  if (!monitors_own_metric(rounds)) pooled.accuracy = present.accuracy;
  if (report.round > 0) check_goal(pooled);
  const auto with_absent = agreement_->pooled(report.round, true);
  // Without a host, a model may get better for the others and worse for that one. So such rounds
  // compete only until the host is back.
  if (with_absent.is_stale && !before_absence_) before_absence_.emplace(best_, in_vain_);
  if (!with_absent.is_stale && before_absence_) {
    if (best_.round != before_absence_->best.round) {
      best_ = std::move(before_absence_->best);
      in_vain_ = before_absence_->without_improvement;
    }
    before_absence_.reset();
  }
  pooled.loss = with_absent.loss;
  if (rounds.monitor != "loss") pooled.metrics[second] = with_absent.accuracy;
  if (!std::isnan(monitored_figure(rounds, pooled))) check_patience(pooled);
}

void progress::hear(const host_event& event, time_point now) {
  if (event.what == host_event::kind::waiting) {
    disturbed_in_ = first_open_;
    return save_last_round();
  }
  if (event.what == host_event::kind::lost && plan_->buckets && plan_->heals())
    disturbed_in_ = first_open_;
  if (agreement_ && event.what != host_event::kind::root) agreement_->hear(event, now);
}

std::vector<host_message> progress::settle(time_point now, std::vector<round_report>& closed) {
  if (!agreement_) return {};
  follow_term();
  constexpr std::size_t undecided_bytes_max = std::size_t{256} << 20U;
  // A round that is still undecided may have ended the run before whatever has stopped it since.
  const auto later_stop = std::exchange(stopped_by_, std::nullopt);
  while (!undecided_.empty() && !stopped()) {
    auto& first = undecided_.front();
    const bool full =
        undecided_.size() > 2 &&
        undecided_.size() * first.figures.model.size() * sizeof(float) > undecided_bytes_max;
    if (!later_stop && !full && now < first.due && !agreement_->has_evaluations(first.report.round))
      break;
    conclude(std::move(first), closed);
    undecided_.pop_front();
  }
  if (!undecided_.empty() && !stopped()) take_round(undecided_.back().figures);
  if (!stopped() || later_stop == stop_reason::interrupted) stopped_by_ = later_stop;
  agreement_->step(now);
  if (agreement_->running()) {
    const bool behind =
        (agreement_->must_stop() && !stopped()) || stopped_by_ == stop_reason::quorum_lost;
    if (const auto decided = agreement_->decided_elsewhere(); behind && decided) {
      stopped_by_ = decided;
      result_.detail.clear();
    }
    if (stopped()) {
      undecided_.clear();
      if (shares_node_models()) offer_node_models(own_result().model);
      agreement_->finish(own_result(), behind, now);
      agreement_->step(now);
    }
  }
  if (over() && std::exchange(owes_last_checkpoint_, false)) {
    if (!outcome().succeeded()) {
      save_last_round();
    } else if (plan_->checkpointed({result_.rounds})) {
      assemble_checkpoint({result_.rounds});
    }
  }
  // A short run can end before the hosts have heard of each other's nonces. A report that is
  // written from its last checkpoint must still have the agreed run id.
  if (over() && saved_round_ == plan_->options.rounds.max && !plan_->split && !plan_->search) {
    std::map<std::string, std::string> notes;
    agreement_->save_into(notes);
    if (notes["nonce"] != saved_nonce_) assemble_checkpoint({saved_round_});
  }
  return agreement_->take_messages();
}

bool progress::over() const {
  return stopped() && (!agreement_ || agreement_->done());
}

std::optional<time_point> progress::next_deadline() const {
  if (!agreement_) return give_up_at_;
  auto next = agreement_->next_deadline();
  if (stopped()) return next;
  if (!undecided_.empty()) next = messages::earlier(next, undecided_.front().due);
  return messages::earlier(next, give_up_at_);
}

/// A member that rejects more updates than it accepts has the wrong shape itself.
void progress::warn_of_shapes(const member_report& report) {
  constexpr std::size_t warnings_max = 8;
  const auto is_wrong = [](const refused_proposal& one) {
    return one.why == messages::refusal::wrong_shape && one.measured > 0 &&
           one.measured != one.limit;
  };
  const auto wrong = static_cast<std::uint64_t>(std::ranges::count_if(report.refused, is_wrong));
  if (wrong == 0 || (wrong > report.accepted && !tree())) return;
  for (const auto& one : report.refused) {
    if (!is_wrong(one) || wrongly_shaped_.size() == warnings_max ||
        !wrongly_shaped_.insert(one.peer).second)
      continue;
    result_.warn(run_cause::silent_node,
                 "node " + std::to_string(one.peer.value) + " is rejected: its update has " +
                     std::to_string(std::llround(one.measured)) +
                     " parameters, and the model has " + std::to_string(std::llround(one.limit)));
  }
}

run_result progress::own_result() const {
  run_result r = result_;
  r.stopped_by = stopped_by_.value_or(stop_reason::interrupted);
  const bool lacks_boards = plan_->boards && plan_->boards->failure();
  if (r.stopped_by == stop_reason::quorum_lost && !lacks_boards)
    r.detail += deadline_advice(*plan_, r.rounds);
  take_best(r);
  if (plan_->split) plan_->split->complete(*plan_, node_models_, {last_evaluated_}, r);
  if (plan_->search) return r;
  const bool sees_nodes = !plan_->program && !plan_->root_elsewhere() && (tree() || !plan_->home);
  const bool sees_all = sees_nodes && !(term_ && term_->from) && !r.per_round.empty() &&
                        r.per_round.front().round == 1;
  // Of the rounds before a checkpoint, only the failures and the model are known.
  const auto none_before = [&] {
    return sees_all || (r.rounds > 0 && failed_in_a_row_ >= r.rounds) ||
           (tree() && r.model.empty() && !r.per_round.empty()) ||
           (!r.model.empty() && !plan_->initial.empty() &&
            (term_ && term_->from ? r.model : result_.model) == plan_->model_in(plan_->initial));
  };
  const bool accepted_none = sees_nodes &&
                             std::ranges::none_of(r.per_round, &round_report::accepted) &&
                             none_before() && !has_fetched_;
  const bool agents_idle = sees_all && !plan_->home && plan_->agents.size() == r.nodes &&
                           plan_->counters->samples_worked == 0;
  if (r.stopped_by == stop_reason::rounds_done && (accepted_none || agents_idle)) {
    r.stopped_by = stop_reason::nothing_trained;
    r.detail = "no round had a usable update";
    r.model = {};
  }
  if (plan_->objective && r.succeeded() && r.loss == std::numeric_limits<double>::infinity()) {
    r.stopped_by = stop_reason::nothing_trained;
    r.detail = "no evaluation of the objective was finite";
    r.model = {};
  }
  return r;
}

/// Gives the saved model figures of its own, where those of the rounds are of other models.
void progress::describe_model(run_result& into) const {
  if (into.model.empty() || plan_->best_wins() || plan_->program || plan_->split) return;
  const auto& measured = best_.model.empty() ? result_.model : best_.model;
  const bool replaced = !into.model.same_storage(measured);
  const bool claimed = models_differed_ && !plan_->evaluate;
  // Clients would evaluate the best shared layers with their latest personal ones.
  const bool can_evaluate = plan_->evaluate || (plan_->external && !plan_->personal_models);
  // A stop has ended the clients, but not the library's own evaluation.
  const bool is_ready =
      into.succeeded() || (plan_->evaluate && into.stopped_by == stop_reason::interrupted);
  if (replaced || (can_evaluate && is_ready && (claimed || pools_evaluations()))) {
    const auto round = into.best_round > 0 ? into.best_round : into.rounds;
    const bool has_stopped_members = !plan_->evaluate && !into.succeeded();
    auto figures = has_stopped_members ? evaluated_round{round, unknown_figure, unknown_figure,
                                                         unknown_figure, into.model}
                                       : evaluate_model(into.model, round);
    if (replaced && plan_->metrics) figures.metrics.merge(plan_->metrics(into.model));
    for (const auto& [name, value] : into.metrics) {
      // Those of training describe the last round, whichever model is the result.
      if (!replaced || name.starts_with("train_")) figures.metrics.emplace(name, value);
    }
    take_figures(figures, into);
  }
  if (into.rounds > 0 && plan_->options.rounds.patience > 0 && plan_->starts_trained &&
      into.best_round == 0 && into.model == plan_->model_in(plan_->initial)) {
    into.warn(run_cause::learned_nothing,
              "no round improved on the starting model, so that is the result");
  }
  if (plan_->personal_in_round) {
    into.model_scope = "the shared layers; the loss and accuracy are of the personal models";
    return;
  }
  if (plan_->external && plan_->external->shared_part()) {
    into.model_scope = "the shared layers; the figures are of each node's personal model";
    return;
  }
  if (into.swarm_model) {
    into.model_scope = "the swarm's one model";
  } else if (has_one_model(*plan_) && (plan_->home || !models_differed_)) {
    into.model_scope =
        plan_->home && !into.succeeded() ? "this host's own model" : "the swarm's one model";
  } else {
    into.model_scope = plan_->home                                 ? "this host's model"
                       : plan_->liars_tolerated({into.rounds}) > 0 ? "the nodes' trimmed mean"
                                                                   : "the nodes' mean";
    into.model_scope +=
        has_one_model(*plan_) ? ", as their models differed" : ", as models differ by design";
  }
  into.model_scope +=
      into.host_model ? "; the final figures describe this model, and those of rounds this host's"
      : !claimed      ? "; the figures describe this model"
      : can_evaluate
          ? "; the final figures describe this model, and those of rounds each node's own"
          : "; the figures describe each node's own model";
}

namespace {

/// Nobody predicts with untrained personal layers. Empty if several nodes have their own.
messages::tensor model_in_use(const plan& run, const messages::tensor& shared,
                              const evaluated_round& of_result) {
  if (!run.personal_in_round) return shared;
  if (run.nodes_here() != 1) return {};
  const auto own = run.personal_in_round(shared, of_result.personal_models);
  return own.empty() ? messages::tensor() : own.front().model;
}

}  // namespace

run_result progress::outcome() const {
  run_result r = own_result();
  if (agreement_) agreement_->complete(r);
  return r;
}

run_result progress::result(time_point now) const {
  run_result r = own_result();
  const auto& c = *plan_->counters;
  r.samples = c.samples_worked.load(std::memory_order_relaxed);
  r.bytes_sent = c.bytes_sent.load(std::memory_order_relaxed);
  r.claims_checked = c.claims_checked.load(std::memory_order_relaxed);
  r.restarts = c.restarts.load(std::memory_order_relaxed);
  r.seconds = std::chrono::duration<double>(now - started_).count();
  r.counted = shares_.result();
  if (plan_->agreement) r.run_id = run_id_of(plan_->agreement->settings, plan_->agreement->nonce);
  if (agreement_) agreement_->complete(r);
  if (!plan_->program) r.rule = rule_text(*plan_, {r.rounds});
  modules().summarise(*plan_, r);
  if (plan_->presence && plan_->presence->withdrew_sent_ranges) {
    r.warn(
        run_cause::weak_defence,
        "a node dropped out while the result was being returned, so the others may infer part of "
        "its update\nhint: remove exchange.send_ahead");
  }
  if (c.defence_weakened && defence_warnings(*plan_).empty()) {
    r.warn(run_cause::weak_defence,
           "some rounds had too few updates to withstand aggregation.byzantine_ratio of the swarm");
  }
  choose_personal_models();
  describe_model(r);
  if (r.model.empty()) return r;
  take_test_figures(*plan_, r);
  messages::content_hash hash;
  hash.add(r.model.bytes());
  r.model_hash = hash.hex();
  if (plan_->external) plan_->external->describe_sites(*plan_, r);
  if (plan_->options.rounds.patience > 0 && plan_->options.rounds.monitor != "loss" &&
      r.succeeded() && best_.model.empty() && r.best_round == 0 && !plan_->root_elsewhere()) {
    r.warn(run_cause::ignored_setting, "rounds.monitor: no evaluation has reported '" +
                                           plan_->options.rounds.monitor +
                                           "', so the result is the last model");
  }
  if (plan_->assess && r.succeeded()) plan_->assess(r);
  if (plan_->options.hosts.agree_on_model && !agreement_ && r.succeeded())
    r.swarm_model = {r.model, r.model_hash, r.loss, r.accuracy};
  const auto used = model_in_use(*plan_, r.model, best_.model.empty() ? latest_figures() : best_);
  if (plan_->examine && !used.empty()) r.held_out = plan_->examine(used);
  if (plan_->replay) r.replay = plan_->replay(r.model);
  if (plan_->backdoor) r.backdoor_success = plan_->backdoor(r.model).accuracy;
  return r;
}

}  // namespace starling::actors

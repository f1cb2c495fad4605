#include "actors/edge/gateway/stand_in.hpp"

#include <cmath>
#include <stdexcept>
#include <utility>

#include "actors/edge/gateway/channel_layout.hpp"
#include "optimizers/core/gradient/learning_rate.hpp"

namespace starling::actors {

stand_in::stand_in(std::shared_ptr<const swarm_options> swarm, messages::node_id board,
                   std::shared_ptr<gateway> links)
    : swarm_(std::move(swarm)),
      options_(swarm_->radio.agents[board.value]),
      board_(board),
      gateway_(std::move(links)) {}

void stand_in::draw_samples_from(optimizers::shard examples) {
  if (options_.streamed && examples.size() > 0)
    examples_ = std::make_shared<const optimizers::shard>(std::move(examples));
}

/// A step of a batch becomes a step for each of its samples, as much shorter.
messages::train_agent stand_in::order() const {
  const auto& sgd = std::get<strategy::sgd>(swarm_->strategy);
  auto schedule = sgd.work.schedule;
  if (schedule.t_max == 0) schedule.t_max = swarm_->rounds.max;
  const float rate = optimizers::learning_rate(round_, sgd.learning_rate, schedule);
  const auto narrow = [](auto x) { return static_cast<std::uint32_t>(x); };
  return {.round = narrow(round_.value),
          .steps = narrow(sgd.work.batch * sgd.work.local_steps),
          .learning_rate = narrow(messages::to_q20(rate / static_cast<float>(sgd.work.batch))),
          .fixed_point = narrow(options_.fixed_point),
          .coding = narrow(options_.coding),
          .keep = narrow(options_.top_k > 0 ? options_.top_k : profile_of(options_).gradients_max),
          .drift = narrow(options_.drift * messages::q20_one)};
}

void stand_in::call(messages::round_number round, const messages::tensor& model,
                    messages::duration now) {
  if (!gateway_->is_attached(board_))
    throw std::runtime_error("agent " + options_.name + " has no line in this kind of run");
  take_report();
  round_ = round;
  call_ = {.model = model, .began = now, .due = now + swarm_->rounds.deadline / 2};
  send_order();
  if (has_answer()) call_->due = now;
}

void stand_in::send_order() {
  board_order next{.board = board_, .round = round_, .examples = examples_};
  if (!update_) {
    next.train = order();
    next.model = call_.value().model;
    link_.rejection.reset();
    is_working_ = true;
  }
  tell_activity();
  gateway_->send(std::move(next));
}

void stand_in::take_report() {
  auto report = gateway_->take_report(board_);
  if (!report) return;
  if (report->loses_model && !link_.loses_model && round_.value == 1)
    listeners_.on_model_replaced();
  link_ = *std::move(report);
  if (link_.update || link_.rejection) is_working_ = false;
  if (link_.update) {
    update_ = std::exchange(link_.update, std::nullopt);
    setback_ = update_->samples == 0 ? std::optional(board_activity::unusable) : std::nullopt;
  }
  if (link_.rejection)
    setback_ = is_permanent(*link_.rejection) ? board_activity::rejected : board_activity::unusable;
  tell_activity();
  std::string problem;
  if (link_.rejection) {
    problem = "is rejected: " + std::string(to_string(*link_.rejection));
    if (link_.rejection == agent_rejection::old_image)
      problem += " (its firmware is older than release 0.5.0; flash it again)";
  } else if (link_.is_silent) {
    problem = "does not answer";
    if (is_on_air_with_address(options_) && !link_.counts.contains("sessions"))
      problem += " (firmware older than release 0.5.0 cannot; flash such a board again)";
  } else if (update_ && update_->samples == 0) {
    problem = "has no samples with the model's inputs and classes";
  } else if (setback_) {
    return;  // it is only being tried again
  }
  if (std::exchange(problem_, problem) != problem && !problem.empty())
    listeners_.on_problem(problem);
}

void stand_in::tell_activity() {
  const auto usual = is_working_ ? board_activity::working : board_activity::idle;
  gateway_->note(board_, link_.is_silent ? board_activity::unusable : setback_.value_or(usual));
}

auto stand_in::use_of_update() const -> update_use {
  if (!update_) return update_use::missing;
  if (update_->change.empty())
    return update_->samples == 0 ? update_use::without_samples : update_use::unchanged;
  const std::uint32_t age = static_cast<std::uint32_t>(round_.value) - update_->round;
  return age > swarm_->rounds.staleness_max ? update_use::too_stale : update_use::trained;
}

/// An agent that is silent is waited for once.
bool stand_in::has_answer() const {
  return update_ || link_.rejection || (missed_last_ && link_.is_silent);
}

bool stand_in::step(messages::duration now) {
  if (!call_) return false;
  take_report();
  if (now < call_->due && !call_->is_held && !has_answer()) return false;
  // A board whose loss has not drifted has looked at the model, and has nothing to add.
  const auto use = use_of_update();
  if (use == update_use::trained || use == update_use::unchanged) gateway_->note_training(round_);
  if (!gateway_->counts(round_) && !may_pass(now)) return false;
  call_.reset();
  gateway_->end_round(board_);
  return true;
}

/// While no node has trained in the round, the board is asked again four times a deadline.
bool stand_in::may_pass(messages::duration now) {
  auto& open = call_.value();
  const auto verdict = gateway_->judge(round_, now - open.began, now);
  if (verdict == training_watch::verdict::pass) {
    ++counts_["rounds_without_training"];
    return true;
  }
  const bool is_due = now >= open.due;
  if (!std::exchange(open.is_held, true) || is_due) open.due = now + swarm_->rounds.deadline / 4;
  const bool is_too_stale = use_of_update() == update_use::too_stale;
  if (is_too_stale) count_update();
  if (is_too_stale || (is_due && (update_ || link_.rejection))) {
    update_.reset();
    send_order();
  } else if (is_due && verdict == training_watch::verdict::retry) {
    gateway_->send({.board = board_, .round = round_, .examples = examples_, .polls_now = true});
  }
  tell_counts();
  return false;
}

std::optional<messages::duration> stand_in::next_deadline() const {
  return call_ ? std::optional(call_->due) : std::nullopt;
}

void stand_in::count_update() {
  constexpr std::array names{"rounds_missed", "rounds_without_samples", "rounds_unchanged",
                             "refused too_stale", "updates"};
  ++counts_[names[static_cast<std::size_t>(use_of_update())]];
}

optimizers::proposal stand_in::propose(const messages::tensor& model) {
  count_update();
  const bool has_trained = use_of_update() == update_use::trained;
  const auto update = std::exchange(update_, std::nullopt);
  missed_last_ = !update;
  if (update) loss_ = update->loss;
  optimizers::proposal out{model, model, {}, loss_};
  if (update && has_trained) {
    const std::uint32_t age = static_cast<std::uint32_t>(round_.value) - update->round;
    if (age > 0) ++counts_["updates_stale"];
    worked_ += order().steps;
    out.samples = {examples_ ? examples_->size() : update->samples};
    const double exponent =
        swarm_->aggregation.weights.staleness ? swarm_->rounds.staleness_exponent : 0;
    const auto weight = static_cast<float>(std::pow(1 + age, -exponent));
    const auto to = out.parameters.mutate();
    for (std::size_t i = 0; i < to.size(); ++i)
      to[i] += weight * messages::from_q20(update->change[i]);
  }
  tell_counts();
  return out;
}

void stand_in::tell_counts() const {
  auto all = link_.counts;
  all.insert(counts_.begin(), counts_.end());
  listeners_.on_counts(all);
}

void stand_in::finish(const board_report& last, bool has_delivered) {
  link_ = last;
  if (call_ && use_of_update() == update_use::without_samples) count_update();
  if (has_delivered) counts_["final_models"] = last.has_final_model ? 1 : 0;
  tell_counts();
  if (has_delivered && !last.has_final_model)
    listeners_.on_problem(
        "has not confirmed the final model within rounds.deadline, and may hold an earlier one");
}

}  // namespace starling::actors

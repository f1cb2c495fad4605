#include "actors/edge/gateway/stand_in.hpp"

#include <cmath>
#include <stdexcept>
#include <utility>

#include "optimizers/core/gradient/learning_rate.hpp"

namespace starling::actors {

using transports::radio_time;

stand_in::stand_in(std::shared_ptr<const swarm_options> swarm, std::size_t index,
                   const optimizers::small_mlp& net,
                   std::shared_ptr<transports::airtime_scheduler> channel)
    : swarm_(std::move(swarm)),
      options_(swarm_->radio.agents[index]),
      seed_(messages::substream(swarm_->seed, "agent", index)),
      speed_(options_.emulated() ? swarm_->radio.speed : 1),
      net_(net),
      channel_(std::move(channel)) {}

void stand_in::attach(agent_line line) {
  line_ = std::move(line);
  dialogue_.emplace(net_, line_.keys, line_.entropy);
  bridge_.emplace(transports::bridge::parts{
      {options_, swarm_->radio.region},
      profile_of(options_).packet_bytes_max,
      channel_,
      std::move(line_.pipe),
      options_.emulated() ? std::optional(transports::air(seed_)) : std::nullopt,
      line_.on_log,
      {},
      line_.on_turn});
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
  if (!bridge_)
    throw std::runtime_error("agent " + options_.name + " has no line in this kind of run");
  const auto passes = [&](std::uint64_t r) { return round_.value < r && r <= round.value; };
  if (passes(options_.reboots_in) || passes(options_.silent_from)) bridge_->line().power(false);
  if (passes(options_.reboots_in)) bridge_->line().power(true);
  round_ = round;
  if (!update_) dialogue_->want(order(), model.values());
  if (!bridge_->next_deadline()) ask_next(on_radio_clock(now));
  propose_by_ = has_answer() ? now : now + swarm_->rounds.deadline / 2;
}

/// An agent that is silent is waited for once.
bool stand_in::has_answer() const {
  return update_ || dialogue_->failure() != nullptr || (missed_last_ && bridge_->silent());
}

/// Timers are too coarse for a fast clock: what is emulated happens when it was due, however late.
bool stand_in::step(messages::duration now) {
  constexpr int steps_max = 256;  // then other actors have their turn
  clock_ = now;
  const auto present = on_radio_clock(now);
  for (int i = 0; bridge_ && i < steps_max; ++i) {
    const auto due = bridge_->next_deadline();
    if (!due || *due > present) break;
    const auto at = options_.emulated() ? *due : present;
    if (const auto answer = bridge_->step(at)) {
      update_ = dialogue_->hear(*answer);
      ask_next(at);
    }
  }
  if (!propose_by_ || (now < *propose_by_ && !has_answer())) return false;
  propose_by_.reset();
  return true;
}

radio_time stand_in::on_radio_clock(messages::duration now) const {
  return std::chrono::ceil<radio_time>(now * speed_);
}

std::optional<messages::duration> stand_in::next_deadline() const {
  const auto due = bridge_ ? bridge_->next_deadline() : std::nullopt;
  if (!due) return propose_by_;
  const auto on_wall = std::chrono::ceil<messages::duration>(*due / speed_);
  return std::min(on_wall, propose_by_.value_or(on_wall));
}

void stand_in::ask_next(radio_time now) {
  const auto block = dialogue_->next();
  if (!block) return;
  if (dialogue_->orders_training() && options_.streamed && examples_.size() > 0) stream_samples();
  bridge_->ask(*block, now);
}

void stand_in::stream_samples() {
  messages::random_source random(messages::substream(seed_, "sensor", round_.value));
  std::vector<float> inputs, label;
  for (auto n = messages::agent_sample_bytes / (1 + net_.inputs); n > 0; --n) {
    gather(examples_, std::array{static_cast<std::uint32_t>(random.below(examples_.size()))},
           inputs, label);
    std::vector sample{static_cast<std::byte>(std::lround(label[0]))};
    for (const float x : inputs)
      sample.push_back(static_cast<std::byte>(
          std::clamp(std::lround(x * optimizers::sample_unit), -128L, 127L)));
    bridge_->feed(sample);
  }
}

optimizers::proposal stand_in::propose(const messages::tensor& model) {
  const auto update = std::exchange(update_, std::nullopt);
  missed_last_ = !update;
  if (update) loss_ = update->loss;
  optimizers::proposal out{model, model, {}, loss_};
  const std::uint32_t age = update ? static_cast<std::uint32_t>(round_.value) - update->round : 0;
  if (!update) {
    ++counts_["rounds_missed"];
  } else if (update->change.empty()) {
    ++counts_[update->samples == 0 ? "rounds_without_samples" : "rounds_unchanged"];
  } else if (age > swarm_->rounds.staleness_max) {
    ++counts_["refused too_stale"];
  } else {
    ++counts_["updates"];
    if (age > 0) ++counts_["updates_stale"];
    worked_ += order().steps;
    out.samples = {options_.streamed ? examples_.size() : update->samples};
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

void stand_in::tell_counts() {
  const char* const failure = dialogue_->failure();
  const auto problem = failure != nullptr  ? std::string("is rejected: ") + failure
                       : bridge_->silent() ? "does not answer"
                                           : "";
  if (std::exchange(problem_, problem) != problem && !problem.empty()) line_.on_problem(problem);
  const auto& link = bridge_->counts();
  const auto milliseconds = static_cast<std::uint64_t>(link.airtime.count() / 1000);
  auto all = dialogue_->counts();
  all.insert(counts_.begin(), counts_.end());
  all.insert(
      {{"packets_down", link.packets_down},
       {"packets_up", link.packets_up},
       {"packets_lost", link.packets_lost},
       {"polls_unanswered", link.polls_unanswered},
       {"answers_timed_out", link.answers_timed_out},
       {"refused malformed_packet", link.packets_malformed},
       {"refused damaged_frame", link.frames_damaged},
       {"airtime_milliseconds", milliseconds},
       {"radio_millijoules", std::llround(options_.watts * static_cast<double>(milliseconds))}});
  line_.on_counts(all);
}

void stand_in::deliver(const messages::tensor& model, messages::duration now) {
  propose_by_.reset();
  dialogue_->deliver({.coding = static_cast<std::uint32_t>(options_.coding)}, model.values());
  if (!bridge_->next_deadline()) ask_next(on_radio_clock(now));
}

bool stand_in::finish_delivery() {
  const bool has_model = dialogue_->has_delivered();
  counts_["final_models"] = has_model ? 1 : 0;
  tell_counts();
  if (!has_model)
    line_.on_problem(
        "has not confirmed the final model within rounds.deadline, and may hold an earlier one");
  return has_model;
}

}  // namespace starling::actors

// What a participant writes down of its strategy, for checkpoints and for particles that move.

#include <cstring>
#include <span>
#include <stdexcept>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/checkpoint/save_pace_driver.hpp"
#include "actors/core/node/participant.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/integer_update.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

std::vector<std::byte> participant::written_state() const {
  optimizers::state s;
  auto round = adopted_;
  s.exchange(round);
  strategy_->exchange(s);
  return s.written();
}

std::vector<std::byte> participant::strategy_state() const {
  optimizers::state s;
  return strategy_->exchange(s) ? s.written() : std::vector<std::byte>();
}

void participant::save_state(member_report& into) {
  const auto began = plan_->pace ? plan_->pace->now() : messages::time_point();
  auto s = optimizers::state::streamed(plan_->state_files);
  auto round = adopted_;
  s.exchange(round);
  strategy_->exchange(s);
  auto learned = attack_ ? attack_->memory() : std::vector<double>();
  s.exchange(learned);
  into.state = s.written();
  into.state_rest = s.rest();
  saved_ = number_;
  if (plan_->pace) plan_->pace->count_copy(began);
}

bool participant::resume(round_number saved_in) {
  const auto last = plan_->resumed->round;
  number_ = last;
  if (const auto& model = plan_->resumed->fallback_model; !model.empty()) {
    if (const auto& kept = plan_->resumed->states.at(id_.value); !kept.empty()) {
      optimizers::state s(kept);
      strategy_->exchange(s);
      if (s.broken()) throw std::runtime_error("the strategy cannot read the state that it saved");
      worked_ = reported_ = strategy_->worked().value;
    }
    optimizers::go_on_from(*strategy_, model, last);
    adopted_ = last;
    return true;
  }
  const auto& written = plan_->resumed->states.at(id_.value);
  if (written.empty() || !plan_->writes_state(id_, last)) return false;
  optimizers::state s(written, plan_->resumed->rest_of(id_.value));
  s.exchange(adopted_);
  strategy_->exchange(s);
  std::vector<std::byte> learned(attack_ ? s.left() : 0);  // the plan's attack has it already
  s.exchange(learned);
  if (s.broken()) throw std::runtime_error("the checkpoint belongs to another swarm");
  worked_ = reported_ = strategy_->worked().value;
  used_ = true;
  number_ = saved_in;
  renew(last);  // another particle may have been spawned here since
  number_ = last;
  return true;
}

void participant::exchange(archive& a) {
  a(saved_fields(*this));
  if (plan_->buckets) a(unmasked_);
  // Most leaves of a large population have not worked yet, and get the model when they are called.
  constexpr std::size_t large_population = 1000;
  const bool idle_leaf = !used_ && adopted_.value == 0 && plan_->graph->parent(id_);
  if (idle_leaf && plan_->graph->nodes() >= large_population) return;
  std::vector<std::byte> bytes;
  if (!a.reading()) {
    optimizers::state s;
    strategy_->exchange(s);
    bytes = s.written();
  }
  a(bytes);
  if (!a.reading() || a.failed()) return;
  optimizers::state s(std::move(bytes));
  strategy_->exchange(s);
  if (s.broken()) a.reject();
}

void participant::depart(effects& out) {
  const auto to = plan_->roster().moves_to(id_, number_);
  if (!to) return;
  pack(number_);
  send(*to, *luggage_, out);
}

void participant::pack(round_number r) {
  count_work();
  const auto written = written_state();
  luggage_ = std::make_unique<messages::hand_over>();
  luggage_->round = r;
  luggage_->state.resize(written.size());
  std::memcpy(luggage_->state.data(), written.data(), written.size());
}

bool participant::hand_over_again(node_id to, round_number r, effects& out) {
  if (plan_->roster().moves_to(id_, r) != to) return false;
  const bool called = plan_->graph->parent(id_).has_value();  // to work; that may have been lost
  const bool is_due = called || number_ >= r;  // a peer may have skipped the round, or restarted
  if (is_due && (!luggage_ || luggage_->round != r)) pack(r);
  if (!luggage_ || luggage_->round != r) return false;
  send(to, *luggage_, out);
  return true;
}

bool participant::take(node_id sender, const messages::hand_over& particle, effects& out) {
  if (plan_->roster().comes_from(id_, particle.round) != sender) return false;
  if (particle.round < number_) return false;  // it has come already
  const bool here = telling_ == telling::awaited && particle.round == number_;
  if (particle.round == number_ && !here) return false;
  luggage_ = std::make_unique<messages::hand_over>(particle);
  if (!here) return false;
  unpack();
  work_or_rest(out);
  return true;
}

/// A particle that cannot be unpacked is lost: its sender is to blame, and a new one begins here.
void participant::unpack() {
  const auto* first = reinterpret_cast<const std::byte*>(luggage_->state.data());
  optimizers::state s({first, first + luggage_->state.size()});
  auto round = adopted_;
  s.exchange(round);
  strategy_->exchange(s);
  luggage_.reset();
  if (s.broken()) {
    strategy_ = plan_->strategies(id_);
    refuse(*plan_->roster().comes_from(id_, number_), messages::refusal::wrong_shape);
  }
  worked_ = reported_ = strategy_->worked().value;
}

void participant::renew(round_number r) {
  const auto spawned = plan_->roster().spawned(id_, r);
  if (worked_ == 0 || !spawned || *spawned <= number_) return;
  strategy_ = plan_->strategies(id_);
  worked_ = reported_ = 0;
}

void participant::count_work() {
  const auto total = strategy_->worked().value;
  plan_->counters->samples_worked.fetch_add(total - worked_, std::memory_order_relaxed);
  worked_ = total;
}

void local_update::exchange(archive& a) {
  auto integers = exact ? *exact : optimizers::integer_update{};
  a(round, base, parameters, integers.values, integers.unit);
  if (a.reading() && !integers.values.empty())
    exact = std::make_shared<const optimizers::integer_update>(std::move(integers));
}

}  // namespace starling::actors

// What an aggregator saves for checkpoints: its jury's memory and FedBuff's buffer; the root also
// its model and its downlink.

#include <limits>
#include <stdexcept>

#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/root_state.hpp"
#include "actors/core/checkpoint/save_schedule.hpp"

namespace starling::actors {

namespace {

std::vector<std::byte> root_state_of(const messages::tensor& model) {
  optimizers::state s;
  auto of = model.precision();
  s.exchange(of);
  std::vector<std::byte> numbers(model.bytes().begin(), model.bytes().end());
  s.exchange(numbers);
  return s.written();
}

messages::tensor model_in_root_state(const std::vector<std::byte>& state) {
  optimizers::state s(state);
  auto of = messages::precision::float32;
  s.exchange(of);
  const bool wide = of == messages::precision::float64;
  const auto d = s.left() / (wide ? sizeof(double) : sizeof(float));
  auto model = messages::tensor::uninitialised(d, of);
  if (d > 0 && wide) s.exchange(model.mutate_doubles());
  if (d > 0 && !wide) s.exchange(model.mutate());
  if (s.broken()) throw std::runtime_error("the checkpoint belongs to another swarm");
  return model;
}

}  // namespace

/// The root closes the rounds, so it is never behind.
void aggregator::save_into(member_report& report) {
  replicate_into(report);
  if (!parent_ && !plan_->home) {
    plan_->counters->last_root =
        std::make_shared<const root_state>(root_state{0, number_.value, model_, {}});
  }
  if (!parent_ && reports_unevaluated_model(*plan_, number_) && !model_.empty())
    report.model = plan_->model_in(model_);
  if (!(parent_ ? saves_after(*plan_, number_, number_) : is_kept(*plan_, number_))) return;
  const auto began = plan_->pace ? plan_->pace->now() : messages::time_point();
  if (!parent_) report.state = root_state_of(model_);
  report.memory = jury_.memory();
  report.extras =
      write_extras({number_, jury_.rule_round()}, [this](archive& a) { exchange_extras(a); });
  if (plan_->pace) plan_->pace->count_copy(began);
}

void aggregator::replicate_into(member_report& report) {
  if (!term_) return;
  report.replica = std::make_shared<const root_state>(root_state{
      term_->number, number_.value, model_, {{id_, {jury_.rule_round(), jury_.memory()}}}});
}

/// The root begins a round only once the hosts have agreed on the state that it starts from.
void aggregator::take_over(messages::time_point now, effects& out) {
  if (!term_) return;
  const auto& from = term_->from;
  // A backup's checkpoint has no state of the root, or one from a term of its own long ago.
  const auto* saved = from ? nullptr : plan_->resumed.get();
  const bool resumes = saved != nullptr && (parent_ || !saved->fallback_model.empty() ||
                                            !saved->states.at(id_.value).empty());
  const auto saved_in = resumes ? resume() : messages::round_number{};
  if (from && from->memories.contains(id_))
    jury_.recall(from->memories.at(id_).second, from->memories.at(id_).first);
  if (parent_ || (from && from->stopped_by)) return;
  if (from) model_ = from->model;
  if (from || plan_->buckets) model_ = origin();
  if (downlink_) downlink_->replace(origin());
  if (from) {
    number_ = {from->round};
    return begin_term(out);
  }
  number_ = saved_in;
  begin_without_replica(now, out);
}

void aggregator::begin_term(effects& out) {
  ready_ = true;
  auto& report = out.reports.emplace_back();
  report.member = id_;
  report.round = number_;
  report.what = member_report::kind::written;
  replicate_into(report);
}

messages::round_number aggregator::resume() {
  const checkpoint& from = *plan_->resumed;
  const auto head = read_extras(*plan_, id_, [this](archive& a) { exchange_extras(a); });
  if (!from.memories.empty() && !from.memories[id_.value].empty()) {
    jury_.recall(from.memories[id_.value], head.rule_from);
  }
  if (!parent_) {
    model_ = from.fallback_model.empty() ? model_in_root_state(from.states.at(id_.value))
                                         : from.fallback_model;
  }
  if (downlink_) downlink_->replace(origin());  // no effect if the checkpoint has the downlink
  return head.saved_in;
}

/// A checkpoint of a version without downlinks ends after the buffer.
void aggregator::exchange_extras(archive& a) {
  a(buffer_.waiting());
  if (downlink_ && !parent_ && !(a.reading() && a.complete())) a(*downlink_);
}

/// Other actors follow in a snapshot, so the top bits of the last field say that more is here.
void aggregator::exchange(archive& a) {
  constexpr auto more = std::size_t{1} << (std::numeric_limits<std::size_t>::digits - 1);
  constexpr auto silent = more >> 1U;
  if (downlink_ || announced_) held_for_liars_ |= more;
  if (!round_.silent_marks().empty()) held_for_liars_ |= silent;
  a(saved_fields(*this));
  if ((held_for_liars_ & more) != 0) a(downlink_, announced_);
  if ((held_for_liars_ & silent) != 0) a(round_.silent_marks().edit());
  held_for_liars_ &= ~(more | silent);
  if (buckets_) a(*buckets_);
  if (a.reading() && !a.failed() && downlink_) downlink_->replace(origin());
}

}  // namespace starling::actors

#include "actors/split/pipeline_pass.hpp"

#include <algorithm>
#include <cmath>

#include "actors/split/packet_values.hpp"
#include "messages/assertion.hpp"
#include "messages/types/random.hpp"
#include "optimizers/split/placement.hpp"

namespace starling::actors {

using messages::tensor;
using optimizers::micro_batch;

pipeline_pass::pipeline_pass(pass_terms terms, optimizers::stage_model& model)
    : terms_(std::move(terms)), model_(&model) {}

void pipeline_pass::take(const packet& arrived) {
  constexpr std::size_t header_bytes_max = 256;
  const bool is_backward = arrived.what == packet::gradients;
  auto& into = is_backward ? backward_ : forward_;
  if (arrived.sequence - into.taken >= packets_under_way_max(terms_.parts)) return;
  if (arrived.values.bytes().size() >
      2 * terms_.examples_max * terms_.activations * sizeof(float) + header_bytes_max) {
    fault_ = {fault::bad_values, is_backward};
    return;
  }
  into.waiting.try_emplace(arrived.sequence, arrived);
}

std::uint64_t pipeline_pass::lacks(bool backward) const {
  const auto& of = backward ? backward_ : forward_;
  auto first = of.taken;
  while (of.waiting.contains(first)) ++first;
  return first;
}

bool pipeline_pass::work(std::vector<packet>& out) {
  if (result_ || fault_) return false;
  if (factor_) {  // after `apply` has left, so that all stages step at the same time
    STARLING_ASSERT(held_.empty(), "a stage steps before a micro-batch has come back");
    model_->step(*std::exchange(factor_, std::nullopt));
    micro_batches_ += std::exchange(started_, 0);
    count_ = 0;
    ++step_;
    return true;
  }
  if (!backward_.has_next()) return terms_.part == 0 ? lead(out) : follow(out);
  if (held_.empty() || terms_.evaluates || (terms_.part == 0 && held_.front().number >= scored_)) {
    fault_ = {fault::out_of_order, true};
    return true;
  }
  auto gradient = checked_values(backward_.next(), held_.front());
  if (fault_) return true;
  if (terms_.part == 0) {
    returned_.push_back(std::move(gradient));
  } else {
    send(packet::gradients, held_.front(), model_->backward(held_.front(), gradient), out);
  }
  held_.pop_front();
  return true;
}

bool pipeline_pass::follow(std::vector<packet>& out) {
  if (!forward_.has_next() ||
      held_.size() >= optimizers::held_micro_batches_max(terms_.part, terms_.parts))
    return false;
  const auto next = forward_.next();
  if (next.what != packet::activations) {
    pass_on(next, out);
    return true;
  }
  const auto which =
      micro_batch_of(started_++, std::clamp<std::size_t>(next.examples, 1, terms_.examples_max));
  const auto inputs = checked_values(next, which);
  if (fault_) return true;
  if (!terms_.evaluates) held_.push_back(which);
  send(packet::activations, which, model_->forward(which, inputs), out);
  return true;
}

void pipeline_pass::pass_on(packet control, std::vector<packet>& out) {
  const double number = control.number.value();
  const bool is_within_step = !terms_.evaluates && started_ > 0;
  if (control.what > packet::end || control.step != step_ || !held_.empty() ||
      is_within_step == (control.what == packet::end)) {
    fault_ = {fault::out_of_order};
  } else if (control.what == packet::end) {
    result_ = {number, control.accuracy.value(), control.examples};
  } else if (!(number >= 0) || (control.what == packet::apply && number > 1)) {
    fault_ = {fault::bad_values};
  } else if (control.what == packet::norm) {
    control.number = model_->add_squares(number);
  } else {
    factor_ = static_cast<float>(number);
  }
  control.values = {};
  if (!fault_) send(std::move(control), out);
}

bool pipeline_pass::lead(std::vector<packet>& out) {
  if (count_ == 0 && !awaited_) {
    begin_step(out);
  } else if (started_ < count_ && held_.size() < 2 * terms_.parts) {
    const auto& which = held_.emplace_back(own_micro_batch(started_++));
    send(packet::activations, which, model_->forward(which, {}), out);
  } else if (forward_.has_next()) {
    take_back(forward_.next(), out);
  } else if (held_.empty() && !awaited_) {
    end_step(out);
  } else {
    return false;
  }
  return true;
}

void pipeline_pass::begin_step(std::vector<packet>& out) {
  rows_ = terms_.next_batch();
  if (terms_.evaluates) numbered_ += started_;
  started_ = scored_ = 0;
  count_ = terms_.evaluates ? (rows_.size() + terms_.examples_max - 1) / terms_.examples_max
                            : std::min(terms_.micro_batches, rows_.size());
  if (count_ == 0 && terms_.generates && model_->needs_token()) count_ = 1;
  if (count_ > 0) return;
  sums_ = {sums_.loss / weight_, sums_.accuracy / weight_};
  awaited_ = packet::end;
  send({.round = {},
        .what = packet::end,
        .examples = terms_.rows,
        .number = sums_.loss,
        .accuracy = sums_.accuracy},
       out);
}

void pipeline_pass::end_step(std::vector<packet>& out) {
  STARLING_ASSERT(scored_ == count_, "a step ends without the loss of a micro-batch");
  if (terms_.evaluates) return begin_step(out);
  // Only now: a tied embedding would otherwise add its two gradients in the order of their arrival.
  for (std::uint64_t i = 0; i < count_; ++i) model_->backward(own_micro_batch(i), returned_.at(i));
  returned_.clear();
  if (terms_.clip == 0)
    return pass_on({.round = {}, .what = packet::apply, .step = step_, .number = 1.0}, out);
  awaited_ = packet::norm;
  send({.round = {}, .what = packet::norm}, out);
}

void pipeline_pass::take_back(const packet& returned, std::vector<packet>& out) {
  if (returned.what == packet::apply && returned.step + 1 == step_) return;
  if (returned.what == packet::activations && scored_ < started_) {
    const auto which = own_micro_batch(scored_++);
    const auto inputs = checked_values(returned, which);
    if (fault_) return;
    auto [figures, gradient, given_weight] = model_->loss(which, inputs);
    if (const auto weight = given_weight.value_or(static_cast<double>(which.rows.size()));
        weight > 0) {
      sums_.loss += weight * figures.loss;
      sums_.accuracy += weight * figures.accuracy;
      weight_ += weight;
    }
    examples_ += which.rows.size();
    return terms_.evaluates ? held_.pop_front()
                            : send(packet::gradients, which, std::move(gradient), out);
  }
  if (std::exchange(awaited_, std::nullopt) != returned.what) {
    fault_ = {fault::out_of_order};
  } else if (returned.what == packet::end) {
    result_ = {sums_.loss, sums_.accuracy, terms_.rows};
  } else {
    const double length = std::sqrt(model_->add_squares(returned.number.value()));
    const auto clip = static_cast<double>(terms_.clip);
    pass_on({.round = {},
             .what = packet::apply,
             .step = step_,
             .number = length <= clip ? 1 : clip / length},
            out);
  }
}

micro_batch pipeline_pass::micro_batch_of(std::uint64_t number, std::size_t examples) const {
  const auto of_step = messages::substream(terms_.seed, "step", terms_.round.value, step_);
  return {number, examples, terms_.evaluates ? 0 : messages::mix(of_step + number) | 1U};
}

micro_batch pipeline_pass::own_micro_batch(std::uint64_t number) const {
  if (rows_.empty()) return {.number = numbered_, .examples = 1, .generates = true};
  const auto first = number * rows_.size() / count_;
  auto which = micro_batch_of(numbered_ + number, (number + 1) * rows_.size() / count_ - first);
  which.rows = std::span(rows_).subspan(first, which.examples);
  if (!terms_.evaluates) which.step_rows = rows_;
  which.share = static_cast<float>(which.examples) / static_cast<float>(rows_.size());
  return which;
}

tensor pipeline_pass::checked_values(const packet& from, const micro_batch& expected) {
  const bool is_expected = from.step == step_ && from.micro_batch == expected.number;
  auto values = is_expected && from.examples == expected.examples
                    ? values_of(from, expected.examples * terms_.activations)
                    : tensor();
  if (values.empty())
    fault_ = {is_expected ? fault::bad_values : fault::out_of_order,
              from.what == packet::gradients};
  return values;
}

void pipeline_pass::send(packet what, std::vector<packet>& out) {
  what.round = terms_.round;
  what.evaluates = terms_.evaluates;
  what.attempt = terms_.attempt;
  what.step = step_;
  what.sequence = (what.what == packet::gradients ? backward_ : forward_).sent++;
  out.push_back(std::move(what));
}

void pipeline_pass::send(packet::kind what, const micro_batch& which, tensor values,
                         std::vector<packet>& out) {
  if (what == packet::gradients && terms_.forge) values = terms_.forge(std::move(values));
  send({.round = {}, .what = what, .micro_batch = which.number, .examples = which.examples}, out);
  put_values(out.back(), std::move(values), terms_.compression);
}

}  // namespace starling::actors

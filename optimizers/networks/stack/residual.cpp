#include "optimizers/networks/stack/residual.hpp"

#include <algorithm>
#include <utility>

#include "messages/instruction_sets.hpp"
#include "optimizers/networks/layers/picture/convolution.hpp"

namespace starling::optimizers {

namespace {

STARLING_EACH_SET void add(const float* what, std::size_t size, float* to) {
  for (std::size_t i = 0; i < size; ++i) to[i] += what[i];
}

}  // namespace

residual::residual(std::unique_ptr<const chain> body, layer_shape inputs)
    : body_(std::move(body)), inputs_(inputs.size()), body_dimension_(body_->dimension()) {
  const auto& last = body_->at(body_->size() - 1);
  apart_ = last.in_place() || last.wants_outputs();
  const auto out = body_->outputs();
  if (out == inputs) return;
  shortcut_ = std::make_unique<convolution>(
      convolution::options{out.channels, 1, (inputs.height + out.height - 1) / out.height}, inputs);
}

std::string residual::name() const {
  std::string parts;
  for (std::size_t i = 0; i < body_->size(); ++i) parts += ", " + body_->at(i).name();
  return "residual (" + parts.substr(2) + ")";
}

std::vector<parameter_block> residual::layout() const {
  auto all = body_->layout();
  if (!shortcut_) return all;
  for (auto& block : shortcut_->layout()) {
    block.name = "shortcut." + block.name;
    block.offset += body_dimension_;
    all.push_back(std::move(block));
  }
  return all;
}

double residual::flops() const {
  return body_->flops() + (shortcut_ ? shortcut_->flops() : 0);
}

void residual::initialise(std::span<float> parameters, messages::random_source& random) const {
  body_->initialise(parameters.first(body_dimension_), random);
  if (shortcut_) shortcut_->initialise(parameters.subspan(body_dimension_), random);
}

std::size_t residual::kept() const {
  return body_->kept() + (apart_ ? outputs().size() : 0);
}

layer::step residual::of_body(const step& s) const {
  step own = s;
  if (apart_) own.outputs = s.kept + s.examples * body_->kept();
  return own;
}

void residual::forward(const step& s) const {
  const step own = of_body(s);
  body_->forward(own);
  if (apart_) std::copy_n(own.outputs, s.examples * outputs().size(), s.outputs);
  if (!shortcut_) return add(s.inputs, s.examples * inputs_, s.outputs);
  const arena::scope until_return(*s.scratch);
  const std::size_t size = s.examples * outputs().size();
  step aside = s;
  aside.parameters += body_dimension_;
  aside.outputs = s.scratch->take(size);
  shortcut_->forward(aside);
  add(aside.outputs, size, s.outputs);
}

void residual::backward(const step& s, const step_back& d) const {
  body_->backward(of_body(s), d);
  if (!shortcut_) {
    if (d.input_deltas != nullptr) add(d.output_deltas, s.examples * inputs_, d.input_deltas);
    return;
  }
  const arena::scope until_return(*s.scratch);
  const std::size_t size = s.examples * inputs_;
  step aside = s;
  aside.parameters += body_dimension_;
  float* const deltas = d.input_deltas == nullptr ? nullptr : s.scratch->take(size);
  shortcut_->backward(aside,
                      {d.output_deltas, deltas, d.gradient + body_dimension_, d.per_example});
  if (deltas != nullptr) add(deltas, size, d.input_deltas);
}

}  // namespace starling::optimizers

#include "optimizers/networks/network.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>
#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/core/layers/example_gradients.hpp"
#include "optimizers/core/machine/workspace.hpp"
#include "optimizers/core/models/clipped_sum.hpp"
#include "optimizers/core/models/model_description.hpp"

namespace starling::optimizers {

namespace {

/// Examples that are asked at once: as many as have room in the last cache.
constexpr std::size_t numbers_at_once = std::size_t{1} << 21U;

bool of_text(const layer_shape& inputs, const layer_shape& outputs) {
  return inputs.height == 1 && inputs.channels == 1 && inputs.width > 1 && outputs.height == 1 &&
         outputs.width == inputs.width;
}

/// Of what layers draw in a step: another where the parameters or the examples are others, so it
/// needs no memory of the steps before.
std::uint64_t seed_of(std::span<const float> parameters, const batch& examples) {
  constexpr std::size_t looked_at = 64;
  std::uint64_t seed = examples.size();
  const auto mix_in = [&](std::span<const float> numbers) {
    const std::size_t apart = std::max<std::size_t>(1, numbers.size() / looked_at);
    for (std::size_t i = 0; i < numbers.size(); i += apart) {
      seed = messages::mix(seed ^ std::bit_cast<std::uint32_t>(numbers[i]));
    }
  };
  mix_in(examples.inputs);
  mix_in(parameters);
  return seed | 1U;
}

/// Bounds the memory for per-example gradients. Only those of convolutions, whose weights have four
/// dimensions, are large: a dense layer records its inputs and deltas instead.
std::size_t examples_recorded_at_once(const chain& layers) {
  std::size_t numbers = 1;
  for (const auto& block : layers.layout()) {
    numbers += block.shape.size() == 2 ? block.shape[0] + block.shape[1] : block.size();
  }
  return std::max<std::size_t>(1, numbers_at_once / numbers);
}

}  // namespace

network::network(layer_shape inputs, std::vector<std::unique_ptr<const layer>> layers,
                 loss_kind loss, activation_storage storage)
    : inputs_(inputs),
      layers_(std::move(layers), storage),
      loss_(loss),
      dimension_(layers_.dimension()),
      places_(of_text(inputs, layers_.outputs()) ? inputs.width : 1),
      outputs_(layers_.outputs().size() / places_) {}

void network::initialise(std::span<float> parameters, messages::random_source& random) const {
  layers_.initialise(parameters, random);
}

/// At each place the token behind it; behind the last there is the example's own target.
void network::targets_of(const batch& examples, std::vector<float>& to) const {
  to.clear();
  for (std::size_t i = 0; i < examples.size(); ++i) {
    const auto text = examples.inputs.subspan(i * places_, places_);
    to.insert(to.end(), text.begin() + 1, text.end());
    to.push_back(examples.targets[i]);
  }
}

double network::gradient(std::span<const float> parameters, const batch& examples,
                         std::span<float> gradient) const {
  std::ranges::fill(gradient, 0.0F);
  if (examples.size() == 0) return 0;
  return backpropagate(parameters, examples, {.seed = seed_of(parameters, examples)}, gradient);
}

std::optional<double> network::gradient_in_pieces(std::span<const float> parameters,
                                                  const batch& examples, std::span<float> whole,
                                                  const gradient_sink& sink) const {
  if (!layers_.feeds_sink()) return std::nullopt;
  return backpropagate(parameters, examples, {.seed = seed_of(parameters, examples), .sink = &sink},
                       whole);
}

bool network::add_clipped(std::span<const float> parameters, const batch& examples,
                          const clipping& how, std::span<float> sum) const {
  STARLING_ASSERT(how.seeds.size() == examples.size(), "each example needs a seed");
  if (!layers_.records_examples()) {
    const float_workspace<network> memory(dimension_);
    const std::span<float> gradient = memory.values();
    for (std::size_t i = 0; i < examples.size(); ++i) {
      std::ranges::fill(gradient, 0.0F);
      backpropagate(parameters, examples.slice(i, 1), {.example_seeds = &how.seeds[i]}, gradient);
      add_clipped_gradient(gradient, how, sum);
    }
    return true;
  }
  const std::size_t most = examples_recorded_at_once(layers_);
  const std::size_t parts = (examples.size() + most - 1) / most;
  for (std::size_t i = 0; i < parts; ++i) {
    const std::size_t first = i * examples.size() / parts;
    const std::size_t count = (i + 1) * examples.size() / parts - first;
    example_gradients records(count, how, sum);
    backpropagate(parameters, examples.slice(first, count),
                  {.example_seeds = &how.seeds[first], .per_example = &records}, sum);
    records.add_to_sum();
  }
  return true;
}

double network::backpropagate(std::span<const float> parameters, const batch& examples,
                              const pass& how, std::span<float> gradient) const {
  const std::size_t n = examples.size();
  const std::size_t answers = n * places_;
  const workspace<arena> activations(n * layers_.kept() + answers * outputs_);
  arena& memory = *activations;
  const arena::scope until_return(memory);
  const std::span<float> said(memory.take(answers * outputs_), answers * outputs_);
  const layer::step s{.examples = n,
                      .parameters = parameters.data(),
                      .inputs = examples.inputs.data(),
                      .outputs = said.data(),
                      .kept = memory.take(n * layers_.kept()),
                      .scratch = &memory,
                      .seed = how.seed,
                      .products = layers_.storage().products,
                      .example_seeds = how.example_seeds};
  layers_.forward(s);
  thread_local std::vector<float> targets;
  if (reads_text()) targets_of(examples, targets);
  const loss_sums sums = turn_into_deltas(
      loss_, said, reads_text() ? std::span<const float>(targets) : examples.targets,
      examples.class_weights, static_cast<float>(how.per_example == nullptr ? answers : places_));
  if (layers_.storage().halves == kernels::half_format::fp16) {
    backward_scaled(s, said, gradient);
  } else {
    layers_.backward(s, {said.data(), nullptr, gradient.data(), how.per_example, how.sink});
  }
  return sums.loss / static_cast<double>(answers);
}

/// Loss scaling without a memory of earlier steps: the scale is a power of two that brings the
/// largest delta to about 2^8. After an overflow the way back is taken again with less, so no step
/// is lost, and a checkpoint has nothing to hold.
void network::backward_scaled(const layer::step& s, std::span<float> deltas,
                              std::span<float> gradient) const {
  constexpr int attempts_max = 8;
  constexpr float back_off = 1.0F / 64;
  float largest = 1e-20F;
  for (const float delta : deltas) largest = std::max(largest, std::abs(delta));
  float scale = 1;
  float factor = std::ldexp(1.0F, 8 - std::ilogb(largest));
  for (int attempt = 1;; ++attempt, factor = back_off) {
    for (float& delta : deltas) delta *= factor;
    scale *= factor;
    layers_.backward(s, {deltas.data(), nullptr, gradient.data()});
    const auto finite = [](float g) { return std::isfinite(g); };
    if (attempt == attempts_max || std::ranges::all_of(gradient, finite)) break;
    std::ranges::fill(gradient, 0.0F);
  }
  for (const auto& block : layers_.layout()) {
    if (block.observed) continue;
    for (float& g : gradient.subspan(block.offset, block.size())) g /= scale;
  }
}

template <class Take>
void network::ask(std::span<const float> parameters, const batch& examples, Take take) const {
  const std::size_t numbers = std::max<std::size_t>(1, layers_.kept() + places_ * outputs_);
  const std::size_t most = std::clamp<std::size_t>(numbers_at_once / numbers, 1, 256);
  const workspace<arena> activations(most * numbers);
  arena& memory = *activations;
  for (std::size_t at = 0; at < examples.size(); at += most) {
    const std::size_t n = std::min(most, examples.size() - at);
    const arena::scope until_next(memory);
    const std::size_t size = n * places_ * outputs_;
    const std::span<float> said(memory.take(size), size);
    const batch some{examples.inputs.subspan(at * features(), n * features()),
                     examples.targets.subspan(at, n)};
    layers_.forward({.examples = n,
                     .parameters = parameters.data(),
                     .inputs = some.inputs.data(),
                     .outputs = said.data(),
                     .kept = memory.take(n * layers_.kept()),
                     .scratch = &memory});
    take(said, some);
  }
}

evaluation network::evaluate(std::span<const float> parameters, const batch& examples) const {
  constexpr double nothing = std::numeric_limits<double>::quiet_NaN();
  if (examples.size() == 0) return {.loss = nothing, .accuracy = nothing};
  loss_sums all;
  std::vector<float> targets;
  ask(parameters, examples, [&](std::span<float> said, const batch& some) {
    if (reads_text()) targets_of(some, targets);
    const loss_sums sums = turn_into_deltas(
        loss_, said, reads_text() ? std::span<const float>(targets) : some.targets);
    all.loss += sums.loss;
    all.correct += sums.correct;
  });
  const auto n = static_cast<double>(examples.size() * places_);
  return {.loss = all.loss / n,
          .accuracy = loss_ == loss_kind::squared ? nothing : static_cast<double>(all.correct) / n};
}

std::vector<float> network::predict(std::span<const float> parameters,
                                    const batch& examples) const {
  std::vector<float> out;
  out.reserve(examples.size());
  ask(parameters, examples, [&](std::span<float> said, const batch& some) {
    for (std::size_t i = 0; i < some.size(); ++i) {
      const auto one = said.subspan(((i + 1) * places_ - 1) * outputs_, outputs_);
      const auto largest = std::ranges::max_element(one) - one.begin();
      out.push_back(loss_ == loss_kind::squared ? one.front() : static_cast<float>(largest));
    }
  });
  return out;
}

std::vector<float> network::predict_all_targets(std::span<const float> parameters,
                                                const batch& examples) const {
  if (!reads_text()) return predict(parameters, examples);
  std::vector<float> out;
  out.reserve(examples.size() * places_);
  ask(parameters, examples, [&](std::span<float> said, const batch& some) {
    for (std::size_t i = 0; i < some.size() * places_; ++i) {
      const auto one = said.subspan(i * outputs_, outputs_);
      out.push_back(static_cast<float>(std::ranges::max_element(one) - one.begin()));
    }
  });
  return out;
}

std::vector<float> network::probabilities(std::span<const float> parameters,
                                          const batch& examples) const {
  std::vector<float> out;
  if (loss_ == loss_kind::squared) return out;
  out.reserve(examples.size() * outputs_);
  ask(parameters, examples, [&](std::span<float> said, const batch& some) {
    for (std::size_t i = 0; i < some.size(); ++i) {
      const auto one = said.subspan(((i + 1) * places_ - 1) * outputs_, outputs_);
      turn_into_probabilities(one);
      out.insert(out.end(), one.begin(), one.end());
    }
  });
  return out;
}

std::vector<float> network::next(std::span<const float> parameters,
                                 std::span<const float> tokens) const {
  tokens = tokens.last(std::min(tokens.size(), places_));
  std::vector<float> text(tokens.begin(), tokens.end());
  const std::size_t last = std::max<std::size_t>(1, text.size()) - 1;
  text.resize(places_);  // what comes later is not seen
  const float none = 0;
  std::vector<float> out;
  ask(parameters, {text, {&none, 1}}, [&](std::span<float> said, const batch& /*some*/) {
    const auto one = said.subspan(last * outputs_, outputs_);
    turn_into_probabilities(one);
    out.assign(one.begin(), one.end());
  });
  return out;
}

std::vector<parameter_block> network::layout() const {
  auto all = layers_.layout();
  for (auto& block : all) block.name = "layers." + block.name;
  return all;
}

std::optional<model_description> network::describe() const {
  model_description all{.layers = std::get<layer_kind::chain>(layers_.describe().kind),
                        .features = features(),
                        .places = places_,
                        .outputs = outputs_,
                        .loss = loss_,
                        .seed_of = seed_of};
  for (const auto& block : layout()) all.blocks.push_back({block});
  return all;
}

}  // namespace starling::optimizers

#include "optimizers/backends/devices/measuring/random_swarm.hpp"

#include <algorithm>
#include <cmath>
#include <format>
#include <stdexcept>
#include <utility>

#include "messages/assertion.hpp"
#include "messages/types/device_arithmetic.hpp"
#include "messages/types/random.hpp"
#include "optimizers/backends/devices/runtime/device_tensor.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/model_description.hpp"

namespace starling::optimizers::devices {

namespace {

struct measured_model {
  starling::model::options kind;
  std::size_t tokens = 0;  ///< 0: it reads pictures.
};

std::optional<measured_model> measured_model_named(std::string_view name,
                                                   factor_precision factors) {
  namespace kinds = starling::model;
  const bool is_half = factors == factor_precision::bfloat16;
  const auto precision = is_half ? kinds::precision::bf16 : kinds::precision::fp32;
  constexpr std::size_t bytes = 256, words = 50'257;
  if (name == "mlp" && !is_half) return {{.kind = kinds::mlp{.layers = {784, 128, 10}}}};
  if (name == "cnn-small") return {{.kind = kinds::cnn_small{.precision = precision}}};
  if (name == "resnet-8") return {{.kind = kinds::resnet_8{.precision = precision}}};
  if (name == "transformer-tiny") return {{kinds::transformer_tiny{.precision = precision}, bytes}};
  if (name == "gpt-small") return {{kinds::gpt_small{.precision = precision}, words}};
  if (name == "gpt-medium") return {{kinds::gpt_medium{.precision = precision}, words}};
  return std::nullopt;
}

/// Pictures of 28 × 28 in ten classes, or texts of 64 tokens.
std::shared_ptr<const dataset> random_data(std::size_t tokens, std::size_t count) {
  auto data = std::make_shared<dataset>();
  data->name = "random";
  data->shape = tokens == 0 ? std::vector{28UZ, 28UZ} : std::vector{1UZ, 64UZ, 1UZ};
  data->features = data->shape[0] * data->shape[1];
  data->classes = tokens == 0 ? 10 : tokens;
  messages::random_source random(1);
  const auto label = [&] { return static_cast<float>(random.below(data->classes)); };
  for (std::size_t i = 0; i < count * data->features; ++i) {
    data->inputs.push_back(tokens == 0 ? static_cast<float>(random.uniform()) : label());
  }
  for (std::size_t i = 0; i < count; ++i) data->targets.push_back(label());
  return data;
}

}  // namespace

std::pair<std::size_t, std::size_t> kept_ranks(measured_rule rule, std::size_t rows) {
  if (rule == measured_rule::mean) return {0, rows};
  const std::size_t dropped = rule == measured_rule::median ? (rows - 1) / 2 : rows / 5;
  return {dropped, rows - dropped};
}

messages::tensor aggregated(measured_rule rule, std::span<const messages::tensor> rows) {
  const auto arithmetic = messages::arithmetic_of(rows.front());
  STARLING_ASSERT(arithmetic != nullptr, "the rows are on no device");
  if (rule == measured_rule::mean) {
    const std::vector<float> weights(rows.size(), 1);
    return arithmetic->weighted_mean(rows, weights, static_cast<float>(rows.size()));
  }
  const auto [first, last] = kept_ranks(rule, rows.size());
  return arithmetic->rank_mean(rows, {.first = first, .last = last}, 1);
}

bool random_swarm::has_model(std::string_view name, factor_precision factors) {
  return measured_model_named(name, factors).has_value();
}

random_swarm::random_swarm(std::shared_ptr<device> on, const swarm_case& wanted)
    : on_(std::move(on)), options_{.allows_tf32 = wanted.factors == factor_precision::tf32} {
  const auto subject = measured_model_named(wanted.model, wanted.factors);
  if (!subject) throw std::runtime_error("there is no such model");
  if (options_.allows_tf32 && !on_->facts().has_tensor_cores) {
    throw std::runtime_error(on_->facts().name + " has no tensor cores for TF32");
  }
  constexpr std::size_t examples_max = 16'000;
  data_ = random_data(subject->tokens, std::min(examples_max, wanted.nodes * steps * batch_size));
  auto made = make_model(subject->kind, *data_);
  if (!made) throw std::runtime_error(made.error());
  learned_ = *std::move(made);
  if (const auto part = unsupported_part(*learned_)) {
    throw std::runtime_error("a device cannot compute " + *part);
  }
  loaded_ = load_model(on_, learned_, 1, options_);
  const training_request first{.start = uploaded(*on_, initial_parameters(*learned_, 1)),
                               .data = data_,
                               .rows = std::vector<std::uint32_t>(steps * batch_size),
                               .examples = std::vector<std::uint32_t>(steps, batch_size),
                               .rule = sgd_steps{.rate = 0.01F}};
  requests_.assign(wanted.nodes, first);
  messages::random_source random(2);
  for (training_request& request : requests_) {
    request.seed = random();
    for (auto& row : request.rows) row = static_cast<std::uint32_t>(random.below(data_->size()));
  }
}

void random_swarm::retile(decltype(load_options::retile) choose) {
  options_.retile = std::move(choose);
  loaded_ = load_model(on_, learned_, 1, options_);
}

void random_swarm::check() {
  const training_request& last = requests_.back();
  if (const auto difference = difference_from_processor(*loaded_, *learned_, last.start, data_)) {
    throw std::runtime_error(*difference);
  }
  const auto together = train().back();
  const auto alone = loaded_->train({&last, 1}).front().parameters;
  if (!messages::arithmetic_of(alone)->same_bits(alone, together)) {
    throw std::runtime_error("a node alone differs from that node in the batch");
  }
}

std::optional<double> random_swarm::gradient_error() {
  constexpr std::size_t parameters_max = 30'000'000;
  if (learned_->dimension() > parameters_max) return std::nullopt;
  training_request request = requests_.front();
  request.rows.resize(batch_size);
  request.examples.resize(1);
  // A long step, so that the rounding of the parameters hides nothing of the gradient.
  constexpr float rate = 1'024;
  request.rule = sgd_steps{.rate = rate};
  std::vector<float> inputs, targets;
  for (const std::uint32_t row : request.rows) {
    inputs.append_range(data_->input(row));
    targets.push_back(data_->targets[row]);
  }
  const auto start = request.start.values();
  std::vector<float> gradient(start.size());
  std::ignore = learned_->gradient(start, {.inputs = inputs, .targets = targets}, gradient);
  const auto moved = loaded_->train({&request, 1}).front().parameters;
  const auto end = moved.values();
  double apart = 0, length = 0;
  for (std::size_t i = 0; i < start.size(); ++i) {
    apart += std::pow(double{((start[i] - end[i]) / rate) - gradient[i]}, 2);
    length += std::pow(double{gradient[i]}, 2);
  }
  return std::sqrt(apart / length);
}

std::vector<messages::tensor> random_swarm::train() {
  std::vector<messages::tensor> updates;
  updates.reserve(requests_.size());
  for (training_answer& answer : loaded_->train(requests_)) {
    updates.push_back(std::move(answer.parameters));
  }
  return updates;
}

void random_swarm::take_round(measured_rule rule) {
  const auto updates = train();
  if (!std::ranges::all_of(updates, [](const auto& one) { return one.all_finite(); })) {
    throw std::runtime_error("a node's parameters are not finite");
  }
  const auto next = aggregated(rule, updates);
  for (training_request& request : requests_) request.start = next;
}

}  // namespace starling::optimizers::devices

#include "actors/program/roles/roles.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <stdexcept>

#include "messages/types/random.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {

namespace {

/// `targets` has one number per row of `inputs`.
optimizers::batch checked_model_batch(const tensor& inputs, std::span<const float> targets,
                                      std::size_t features) {
  if (inputs.shape.size() != 2 || static_cast<std::size_t>(inputs.shape[1]) != features) {
    throw std::runtime_error("the model takes " + std::to_string(features) + " numbers per row");
  }
  if (targets.empty() || targets.size() * features != inputs.numbers.size()) {
    throw std::runtime_error("the model needs at least one row, and one target for each row");
  }
  return {inputs.numbers, targets};
}

tensor model_outputs(model_component& model, const tensor& inputs) {
  const std::vector<float> no_targets(inputs.size() / std::max<std::size_t>(model.features(), 1));
  auto outputs = model.forward(checked_model_batch(inputs, no_targets, model.features()));
  const auto width = static_cast<std::int64_t>(outputs.size() / no_targets.size());
  return {.shape = {inputs.shape[0], width}, .numbers = std::move(outputs)};
}

/// Fills up with -1.
tensor site_positions(const std::vector<std::size_t>& chosen, std::size_t count) {
  std::vector<std::int64_t> positions(chosen.begin(), chosen.end());
  positions.resize(count, -1);
  return make_integers(std::move(positions));
}

}  // namespace

double backend_component::operations(const component_call& request) const {
  double numbers = 0;
  for (const auto* input : request.inputs) numbers += static_cast<double>(input->size());
  const bool cubic =
      request.is("MatMul") || request.is("Cross") || request.is("Solve") || request.is("Eigh");
  if (!cubic) return numbers;
  // Operands of a and b numbers and a result of c take sqrt(a b c) multiplications.
  double result = 1;
  for (const auto& type : request.result_types) result += number_count(type);
  return numbers * std::sqrt(request.is("Solve") ? numbers : result) * 10;
}

std::vector<tensor> backend_component::call(const component_call& request) {
  node operation = request.call;
  operation.domain = text_of(request.call, "domain");
  for (const char* name : {"domain", "slot", "place", "results"}) operation.attributes.erase(name);
  const auto* signature = known_operators().find(operation);
  if (signature == nullptr || !signature->pure) request.reject_operation();
  // The declared results are what the limit on memory was checked against.
  if (result_types({operation, request.input_types, request.inputs}) != request.result_types) {
    throw std::runtime_error(operation.operation + " has other results than the call declares");
  }
  return compute(operation, request.inputs);
}

void model_component::apply_change(std::span<const float> change) {
  std::vector<float> changed(change.begin(), change.end());
  float* sum = changed.data();
  const float* current = parameters().data();
  for (std::size_t i = 0, size = changed.size(); i < size; ++i) sum[i] += current[i];
  load(changed);
}

double model_component::operations(const component_call& request) const {
  const bool has_rows = !request.inputs.empty() && request.inputs[0]->shape.size() == 2;
  const double rows = has_rows ? static_cast<double>(request.inputs[0]->shape[0]) : 1;
  return 6 * rows * static_cast<double>(parameters().size());
}

std::vector<tensor> model_component::call(const component_call& request) {
  const auto held = parameters();
  if (request.is("Parameters")) return {make_floats({held.begin(), held.end()})};
  if (request.is("Load") || request.is("ApplyChange")) {
    const auto& numbers = request.input(0, element::float32).numbers;
    if (numbers.size() != held.size()) {
      throw std::runtime_error("the model has " + std::to_string(held.size()) +
                               " parameters, not " + std::to_string(numbers.size()));
    }
    if (request.is("Load")) {
      load(numbers);
    } else {
      apply_change(numbers);
    }
    return {make_trigger()};
  }
  if (request.is("Forward")) return {model_outputs(*this, request.input(0, element::float32))};
  if (!request.is("Backward") && !request.is("Loss")) request.reject_operation();
  const auto examples = checked_model_batch(request.input(0, element::float32),
                                            request.input(1, element::float32).numbers, features());
  if (request.is("Loss")) {
    const auto measured = loss(examples);
    return {make_tensor(element::float64, {}, {measured.loss}),
            make_tensor(element::float64, {}, {measured.accuracy})};
  }
  std::vector<float> gradient(held.size());
  const double mean_loss = backward(examples, gradient);
  return {make_floats(std::move(gradient)), make_tensor(element::float64, {}, {mean_loss})};
}

std::vector<tensor> index_component::call(const component_call& request) {
  if (request.is("Search")) {
    auto matches = search(request.input(0, element::float32).numbers, request.result_size());
    matches.resize(request.result_size());
    std::vector<std::int64_t> keys;
    std::vector<float> scores;
    for (const auto& match : matches) {
      keys.push_back(match.key);
      scores.push_back(match.score);
    }
    return {make_integers(std::move(keys)), make_floats(std::move(scores))};
  }
  if (request.is("Add")) {
    const auto& keys = request.input(0, element::int64).wholes;
    const auto& vectors = request.input(1, element::float32);
    if (vectors.shape.size() != 2 || static_cast<std::size_t>(vectors.shape[0]) != keys.size() ||
        std::ranges::any_of(keys, [](auto key) { return key < 0; })) {
      throw std::runtime_error("Add takes n keys from 0, and a matrix of n vectors");
    }
    const auto width = static_cast<std::size_t>(vectors.shape[1]);
    for (std::size_t i = 0; i < keys.size(); ++i) {
      add(keys[i], std::span(vectors.numbers).subspan(i * width, width));
    }
  } else if (request.is("Remove")) {
    for (const auto key : request.input(0, element::int64).wholes) remove(key);
  } else if (request.is("Train")) {
    train(request.input(0, element::float32));
  } else {
    request.reject_operation();
  }
  return {make_trigger()};
}

std::vector<tensor> aggregator_component::call(const component_call& request) {
  if (request.is("Combine")) return {combine()};
  if (!request.is("Contribute")) request.reject_operation();
  const auto samples = values_of(request.input(1));
  if (samples.size() != 1 || !std::isfinite(samples[0]) || samples[0] < 0) {
    throw std::runtime_error("a sample count is one finite number from 0");
  }
  contribute(request.input(0), samples[0]);
  return {make_trigger()};
}

std::vector<tensor> codec_component::call(const component_call& request) {
  if (request.is("Train")) {
    train(request.input(0, element::float32).numbers);
    return {make_trigger()};
  }
  if (request.is("Encode")) {
    std::vector<std::int64_t> bytes;
    for (const auto byte : encode(request.input(0, element::float32).numbers)) {
      bytes.push_back(std::to_integer<std::int64_t>(byte));
    }
    auto encoded = make_integers(std::move(bytes));
    encoded.exact = element::uint8;
    return {std::move(encoded)};
  }
  if (!request.is("Decode")) request.reject_operation();
  std::vector<std::byte> bytes;
  for (const auto byte : request.input(0, element::uint8).wholes) {
    bytes.push_back(static_cast<std::byte>(byte));
  }
  return {make_floats(decode(bytes, request.result_size()))};
}

peer_selector::peer_selector(const component_context& context)
    : directory_(context.directory), seed_(messages::substream(context.seed, context.slot)) {}

std::vector<std::size_t> peer_selector::sample(std::size_t count) {
  auto sites = view();
  const auto position = directory_->peers.site_of(directory_->me).value_or(SIZE_MAX);
  messages::random_source(messages::substream(seed_, "sample", position, samples_++))
      .shuffle(std::span(sites));
  sites.resize(std::min(count, sites.size()));
  return sites;
}

std::vector<std::size_t> peer_selector::nearest(std::int64_t key, std::size_t count) {
  auto sites = view();
  const auto distance = [&](std::size_t site) {
    return messages::substream(0, directory_->peers.sites.at(site).name, key);
  };
  std::stable_sort(sites.begin(), sites.end(),
                   [&](std::size_t a, std::size_t b) { return distance(a) < distance(b); });
  sites.resize(std::min(count, sites.size()));
  return sites;
}

std::vector<tensor> peer_selector::call(const component_call& request) {
  const auto count = directory_->peers.sites.size();
  if (request.is("All")) {
    std::vector<std::int64_t> all(count);
    std::iota(all.begin(), all.end(), 0);
    return {make_integers(std::move(all))};
  }
  if (request.is("View")) {
    std::vector<double> seen(count);
    for (const auto site : view()) seen.at(site) = 1;
    return {make_tensor(element::boolean, {static_cast<std::int64_t>(count)}, seen)};
  }
  if (!request.is("Sample") && !request.is("Nearest")) request.reject_operation();
  const auto wanted = request.result_size();
  if (request.is("Sample")) return {site_positions(sample(wanted), wanted)};
  const auto& key = request.input(0, element::int64).wholes;
  if (key.size() != 1) throw std::runtime_error("Nearest takes one key");
  return {site_positions(nearest(key[0], wanted), wanted)};
}

bool peer_selector::exchange(optimizers::state& saved) {
  saved.exchange(samples_);
  return true;
}

}  // namespace starling::programs

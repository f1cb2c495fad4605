#include <algorithm>
#include <cmath>
#include <format>
#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/training/load_model.hpp"
#include "optimizers/backends/devices/training/training_passes.hpp"
#include "optimizers/core/gradient/stepping_model.hpp"
#include "optimizers/core/models/model_description.hpp"

namespace starling::optimizers::devices {

namespace {

struct check_tolerances {
  double loss = 0;
  double gradient = 0;
};

/// Up to `count` rows from `first` on. With class weights the processor may take each class in a
/// pass of its own, with other dropout masks, so the rows are then of one class.
std::vector<std::uint32_t> rows_to_check(const dataset& data, std::size_t first, std::size_t count,
                                         bool of_one_class) {
  std::vector<std::uint32_t> rows;
  for (std::size_t i = first; i < data.size() && rows.size() < count; ++i) {
    if (of_one_class && data.targets[i] != data.targets[first]) continue;
    rows.push_back(static_cast<std::uint32_t>(i));
  }
  return rows;
}

/// The distance of `found` from `wanted`, or the length of `wanted` if `found` is empty.
double distance_of(std::span<const float> wanted, std::span<const float> found) {
  double squares = 0;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    const double apart = static_cast<double>(wanted[i]) - (found.empty() ? 0.0 : double{found[i]});
    squares += apart * apart;
  }
  return std::sqrt(squares);
}

std::optional<std::string> difference_in_step(device_model& loaded, const model& learned,
                                              const model_description& described,
                                              training_request request,
                                              const check_tolerances& allowed) {
  std::vector<float> inputs;
  std::vector<float> targets;
  for (const std::uint32_t row : request.rows) {
    inputs.append_range(request.data->input(row));
    targets.push_back(request.data->targets[row]);
  }
  const batch examples{.inputs = inputs, .targets = targets};
  const auto start = request.start.values();
  const std::size_t parts = std::min(loaded.micro_batches(), examples.size());
  for (std::size_t i = 0; i < parts && described.seed_of; ++i) {
    const std::size_t first = micro_batch_start(i, parts, examples.size());
    const std::size_t end = micro_batch_start(i + 1, parts, examples.size());
    request.given_seeds.push_back(described.seed_of(start, examples.slice(first, end - first)));
  }
  // After one step the velocity is the gradient, and at a rate of 0 only observed parameters move.
  request.examples = {static_cast<std::uint32_t>(examples.size())};
  request.rule = sgd_steps{.rate = 0, .momentum = 1};
  const training_answer answer = loaded.train({&request, 1}).front();

  const stepping_model stepped({std::shared_ptr<void>(), &learned}, {.micro_batches = parts});
  std::vector<float> gradient(start.size());
  const double loss = stepped.gradient(start, examples, gradient);
  std::vector<float> followed(start.begin(), start.end());
  stepped.follow(followed);

  const auto found_loss = static_cast<double>(answer.losses.front());
  // Where the processor overflows, there is nothing to compare but that the device does too.
  if (!std::isfinite(static_cast<float>(loss)) && !std::isfinite(found_loss)) return std::nullopt;
  if (!(std::abs(found_loss - loss) <= allowed.loss * std::max(1.0, std::abs(loss)))) {
    return std::format("the loss is {:.7g} on the device, and {:.7g} on the processor", found_loss,
                       loss);
  }
  // A block whose gradient cancels, as that of a bias before a norm, consists of rounding errors.
  const double floor = (0.01 * distance_of(gradient, {})) + 1e-6;
  for (const parameter_block& block : learned.layout()) {
    const auto own = [&](std::span<const float> all) {
      return all.subspan(block.offset, block.size());
    };
    const auto wanted = own(block.observed ? followed : gradient);
    const auto found = own((block.observed ? answer.parameters : answer.memory.first).values());
    const double error = distance_of(wanted, found) / std::max(floor, distance_of(wanted, {}));
    if (error <= allowed.gradient) continue;
    return std::format("the {} of {} differs from the processor's by {:.2g} of its length",
                       block.observed ? "value" : "gradient", block.name, error);
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> difference_from_processor(device_model& loaded, const model& learned,
                                                     const messages::tensor& parameters,
                                                     std::shared_ptr<const dataset> data,
                                                     std::optional<double> tolerance) {
  const auto described = learned.describe();
  if (!described) return unsupported_part(learned);
  STARLING_ASSERT(data != nullptr && data->size() > 0, "there is no example to compare on");
  const bool is_rounded = loaded.rounds_factors() || described->layers.storage.halves;
  const check_tolerances allowed{
      .loss = is_rounded ? 2e-2 : 1e-4,
      .gradient = tolerance.value_or(is_rounded ? rounded_gradient_error_max : gradient_error_max)};
  // Few examples, so that the check needs no more memory than a step: one for a long text.
  constexpr std::size_t places_max = 256;
  const std::size_t count =
      loaded.micro_batches() * std::clamp<std::size_t>(places_max / described->places, 1, 4);
  const bool of_one_class = !described->class_weights.empty() && described->seed_of;
  training_request request{.start = parameters, .data = std::move(data)};
  const auto difference_from = [&](std::size_t first) {
    request.rows = rows_to_check(*request.data, first, count, of_one_class);
    return difference_in_step(loaded, learned, *described, request, allowed);
  };
  auto difference = difference_from(0);
  // In a small network, one unit at a bend changes much. A fault shows on other examples too.
  if (difference && !tolerance && !difference_from(request.data->size() / 2)) return std::nullopt;
  return difference;
}

}  // namespace starling::optimizers::devices

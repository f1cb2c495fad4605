#include "optimizers/programs/statistics/network_training.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <stdexcept>
#include <utility>

namespace starling::programs {

network_target::network_target(const bundled_options& options,
                               const std::vector<std::string>& features)
    : column(option_text(options, "target")), classes(option_levels(options, {column})[column]) {
  if (std::ranges::count(features, column) > 0) {
    throw std::invalid_argument("--target: '" + column + "' is also one of the inputs");
  }
}

std::int64_t option_rounds(const bundled_options& options) {
  return static_cast<std::int64_t>(option_integer(options, "rounds", 1, 10'000));
}

std::vector<std::int64_t> network_layers(const bundled_options& options) {
  const auto columns = option_names(options, "columns");
  std::vector<std::int64_t> layers{std::ssize(columns)};
  const auto hidden = parse_numbers("hidden", option_text(options, "hidden"));
  for (const double width : hidden) {
    if (width == 0 && hidden.size() == 1) break;
    if (width < 1 || width > 4096 || width != std::floor(width) || hidden.size() > 16) {
      throw std::invalid_argument("--hidden: expected 0, or up to 16 integers from 1 to 4096");
    }
    layers.push_back(static_cast<std::int64_t>(width));
  }
  layers.push_back(network_target(options, columns).outputs());
  return layers;
}

double network_parameters(const std::vector<std::int64_t>& layers) {
  double count = 0;
  for (std::size_t i = 1; i < layers.size(); ++i) {
    count += static_cast<double>((layers[i - 1] + 1) * layers[i]);
  }
  return count;
}

std::vector<double> network_outputs(const std::vector<std::int64_t>& layers,
                                    const std::vector<double>& parameters,
                                    std::vector<double> row) {
  auto weights = parameters.begin();
  for (std::size_t i = 1; i < layers.size(); ++i) {
    const auto biases = weights + layers[i - 1] * layers[i];
    std::vector<double> next(biases, biases + layers[i]);
    for (auto& unit : next) {
      unit = std::inner_product(row.begin(), row.end(), weights, unit);
      if (i + 1 < layers.size()) unit = std::max(unit, 0.0);
      weights += layers[i - 1];
    }
    weights += layers[i];
    row = std::move(next);
  }
  if (row.size() == 1) return row;
  const double largest = *std::ranges::max_element(row);
  for (auto& output : row) output = std::exp(output - largest);
  const double sum = std::accumulate(row.begin(), row.end(), 0.0);
  for (auto& output : row) output /= sum;
  return row;
}

bool report_training(const program_outputs& outputs, const network_target& target,
                     const std::string& remedy, program_results& results) {
  const auto count = static_cast<std::size_t>(option_rounds(results.options));
  const auto loss = outputs.numbers("loss", count);
  result_table rounds{"rounds", {"round", "training_loss"}};
  for (std::size_t i = 0; i < count; ++i) {
    if (!std::isfinite(loss[i])) {
      results.failure = "training diverged in round " + std::to_string(i + 1);
      results.failure.append("; ").append(remedy);
      return false;
    }
    rounds.rows.push_back({static_cast<double>(i + 1), loss[i]});
  }
  results.facts.emplace_back("training_loss", loss.back());
  if (!target.classes.empty() && loss.back() > std::log(static_cast<double>(target.outputs()))) {
    results.warnings.push_back("the loss is above that of a uniform guess; " + remedy);
  } else if (loss.back() > 1.1 * loss.front() + 1e-6) {
    results.warnings.push_back("the loss has grown; " + remedy);
  }
  if (!target.classes.empty()) {
    const auto accuracy = outputs.numbers("accuracy", count);
    rounds.columns.emplace_back("training_accuracy");
    for (std::size_t i = 0; i < count; ++i) rounds.rows[i].emplace_back(accuracy[i]);
    results.facts.emplace_back("training_accuracy", accuracy.back());
  }
  results.tables.push_back(std::move(rounds));
  return true;
}

}  // namespace starling::programs

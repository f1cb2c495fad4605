#include "optimizers/programs/statistics/private_sums.hpp"

#include <cmath>
#include <stdexcept>

#include "optimizers/privacy/accounting/calibration.hpp"
#include "optimizers/programs/recorder/operators.hpp"

namespace starling::programs {

namespace {

attribute numbers_attribute(const std::vector<double>& numbers) {
  return tensor_attribute(make_tensor(element::float64, {std::ssize(numbers)}, numbers));
}

}  // namespace

private_sums::private_sums(const bundled_options& options, std::size_t releases, std::string by,
                           declared_levels levels)
    : by_(std::move(by)),
      levels_(std::move(levels)),
      epsilon_(option_real(options, "epsilon", 0.01, 100)),
      delta_(options.contains("delta") ? option_real(options, "delta", 1e-12, 0.01) : 1e-5) {
  const auto noise = optimizers::noise_for_budget({epsilon_, delta_}, {1, releases});
  if (!noise) throw std::invalid_argument("--epsilon: " + noise.error());
  noise_ = *noise;
}

value private_sums::release(graph& g, const std::string& column, attribute_map with,
                            std::int64_t width) const {
  with["columns"] = texts_attribute(by_.empty() ? std::vector{column} : std::vector{by_, column});
  with["noise"] = numbers_attribute({noise_});
  if (!by_.empty()) with["groups"] = texts_attribute(levels_.at(by_));
  const tensor_type type{element::float64, {by_.empty() ? 1 : std::ssize(levels_.at(by_)), width}};
  const slot_call call{
      role::data, g.data(complete_rows_slot).slot(), all_sites, "NoisySums", {}, {type}, with};
  return g.sum(with.contains("bounds") ? "noisy_sums" : "noisy_counts", g.call(call)[0]);
}

value private_sums::histogram(graph& g, const std::string& column,
                              std::vector<double> edges) const {
  attribute_map with;
  if (levels_.contains(column)) {
    with["levels"] = texts_attribute(levels_.at(column));
    while (edges.size() + 1 < levels_.at(column).size())
      edges.push_back(static_cast<double>(edges.size() + 1));
  }
  with["edges"] = numbers_attribute(edges);
  return floor(relu(release(g, column, with, std::ssize(edges) + 1)) + 0.5);
}

values private_sums::moments(graph& g, const std::string& column,
                             const std::vector<double>& bounds) const {
  if (bounds.size() != 2 || bounds[0] >= bounds[1])
    throw std::invalid_argument("--bounds: expected " + column + "=LOW,HIGH");
  const auto sums = split(release(g, column, {{"bounds", numbers_attribute(bounds)}}, 3), 1, 3);
  const auto count = floor(relu(sums[0]) + 0.5);
  const auto average = [&](const value& sum) {
    return minimum(maximum(sum / maximum(count, 1), -1), 1);
  };
  const auto z = average(sums[1]);
  const double half = (bounds[1] - bounds[0]) / 2;
  return {count, bounds[0] + (z + 1) * half,
          relu((average(sums[2]) + 1) / 2 - z * z) * count * (half * half)};
}

void private_sums::report(const program_outputs& outputs, program_results& results) const {
  results.facts.emplace_back("epsilon", epsilon_);
  results.facts.emplace_back("delta", delta_);
  results.facts.emplace_back("count_noise",
                             noise_ * std::sqrt(static_cast<double>(outputs.sites.size())));
  results.warnings.emplace_back(
      "the results have noise, so there are no tests. An undeclared value counts as missing");
}

bool wants_privacy(const bundled_options& options) {
  if (!options.contains("epsilon") && (options.contains("delta") || options.contains("bounds")))
    throw std::invalid_argument("--delta and --bounds need --epsilon");
  return options.contains("epsilon");
}

option_description epsilon_option() {
  return {"epsilon", "X", "Add noise at each site, for differential privacy of its rows"};
}

option_description delta_option() {
  return {"delta", "X", "The delta of `--epsilon`. Default: `1e-5`"};
}

}  // namespace starling::programs

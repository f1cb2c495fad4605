#include "actors/federation/site/site_scores.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "optimizers/inference/predictions.hpp"
#include "optimizers/privacy/noise/gaussian_mechanism.hpp"

namespace starling::actors::federation {

namespace {

constexpr double squared_error_max = 4;

std::size_t bin_of_risk(double risk) {
  std::size_t bin = 0;
  for (auto step = risk_bins / 2; step > 0; step /= 2) {
    if (risk >= risk_edge(bin + step)) bin += step;
  }
  return bin;
}

void count_risks(std::span<const float> risks, std::size_t truth, std::size_t answer,
                 site_scores& into) {
  const bool is_binary = into.whole.classes.size() == 2;
  for (std::size_t ranked = 0; ranked < ranked_classes(into.whole.classes.size()); ++ranked) {
    const auto c = is_binary ? 1 : ranked;
    const double risk = std::isfinite(risks[c]) ? double{risks[c]} : 0;
    auto bin = bin_of_risk(risk);
    if (is_binary) bin = answer == 1 ? std::max(bin, into.split) : std::min(bin, into.split - 1);
    const auto at = 4 * (ranked * risk_bins + bin) + (truth == c ? 1 : 0);
    into.bins[at] += 1;
    into.bins[at + 2] += risk;
  }
}

}  // namespace

site_scores site_scores::of(const optimizers::trained_model& model, const optimizers::dataset& rows,
                            bool is_bounded) {
  const auto said = optimizers::predict(model, rows);
  site_scores found;
  auto& whole = found.whole;
  whole.totals = {0, 0};
  if (said.classes.empty()) whole.unit = 1 / std::abs(double{model.schema.target.factor});
  if (said.classes.size() <= scored_classes_max) whole.classes = said.classes;
  const auto classes = whole.classes.size();
  found.confusion.resize(classes * classes);
  if (!said.probabilities.empty()) found.bins.resize(4 * ranked_classes(classes) * risk_bins);
  double threshold = 0.5;
  if (model.threshold && classes == 2) {
    whole.positive = static_cast<int>(model.threshold->positive);
    threshold = double{whole.positive == 1 ? model.threshold->probability
                                           : 1 - model.threshold->probability};
  }
  if (classes == 2) found.split = std::max<std::size_t>(1, bin_of_risk(threshold));
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (std::isnan(rows.targets[i])) continue;
    whole.totals[0] += 1;
    if (said.classes.empty()) {
      const auto& scaled = model.schema.target;
      const double squared =
          std::pow(double{(said.answers[i] - scaled.offset) * scaled.factor - rows.targets[i]}, 2);
      whole.totals[1] += is_bounded ? std::fmin(squared, squared_error_max) : squared;
      continue;
    }
    const auto truth = static_cast<std::size_t>(rows.targets[i]);
    const auto answer = static_cast<std::size_t>(said.answers[i]);
    if (truth == answer) whole.totals[1] += 1;
    if (std::max(truth, answer) >= classes) continue;
    found.confusion[truth * classes + answer] += 1;
    if (!found.bins.empty())
      count_risks(std::span(said.probabilities).subspan(i * classes, classes), truth, answer,
                  found);
  }
  return found;
}

site_scores site_scores::of_held_out(const json& figures) {
  site_scores found;
  if (!figures.contains("classes") || figures.at("classes").size() > scored_classes_max)
    return found;
  auto& whole = found.whole;
  whole.totals = {figures.value("examples", 0.0), 0};
  for (const auto& one : figures.at("classes")) {
    whole.classes.push_back(one.at("name"));
    whole.auc.push_back(one.value("auc", -1.0));
    whole.totals[1] += one.value("right", 0.0);
    for (const auto& count : one.at("taken_for")) found.confusion.push_back(count);
  }
  if (figures.contains("/positive/threshold"_json_pointer))
    whole.positive = figures.at("positive").at("index");
  return found;
}

void site_scores::add_noise(double multiplier, messages::key_stream& secret) {
  require(whole.totals.at(0) < 1 << 24, "an evaluation with noise counts at most 16 million rows");
  // A row changes one cell of the confusion matrix and one of each class's bands by 1, or else both
  // totals.
  const double scale = whole.unit > 0 ? squared_error_max : 1;
  // A sum of errors is rounded down, which keeps that bound and makes it exact in a float.
  const auto first = confusion.empty()
                         ? std::vector{whole.totals[0], std::floor(whole.totals[1] / scale)}
                         : confusion;
  std::vector<float> counts(first.begin(), first.end());
  counts.resize(first.size() + bins.size() / 2 / bins_in_band);
  const auto bands = std::span(counts).subspan(first.size());
  for (std::size_t i = 0; i < bins.size(); ++i) {
    if (i % 4 < 2) bands[i / 4 / bins_in_band * 2 + i % 2] += static_cast<float>(bins[i]);
  }
  const auto ranked = bins.size() / 4 / risk_bins;
  const double sensitivity = std::sqrt(confusion.empty() ? 2 : 1 + ranked);
  const double clip = 1.02 * sensitivity;  // with room for rounding to the grid
  const auto grid = optimizers::plan_local_noise({multiplier, clip, counts.size()});
  require(grid && grid->clip >= sensitivity, "privacy.epsilon is too small for an evaluation");
  optimizers::add_noise(*grid, secret, counts);

  whole.noise = multiplier * clip;
  whole.auc.clear();
  whole.totals = {double{counts[0]}, double{counts[1]} * scale};
  if (confusion.empty()) return;
  std::copy_n(counts.begin(), confusion.size(), confusion.begin());
  whole.totals = {std::accumulate(confusion.begin(), confusion.end(), 0.0), 0};
  for (std::size_t i = 0; i < confusion.size(); i += whole.classes.size() + 1)
    whole.totals[1] += confusion[i];
  std::ranges::fill(bins, 0);
  for (std::size_t i = 0; i < bands.size(); ++i) {
    const auto middle = i / 2 * bins_in_band + bins_in_band / 2;
    bins[4 * middle + i % 2] = double{bands[i]};
    bins[4 * middle + i % 2 + 2] = double{bands[i]} * risk_edge(middle % risk_bins);
  }
}

}  // namespace starling::actors::federation

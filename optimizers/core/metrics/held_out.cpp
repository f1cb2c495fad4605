#include "optimizers/core/metrics/held_out.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <span>
#include <utility>
#include <vector>

#include "optimizers/core/imbalance/ranking.hpp"
#include "optimizers/core/models/predictor.hpp"

namespace starling::optimizers {

namespace {

void count_classes(const dataset& test, std::span<const float> truth, std::span<const float> said,
                   held_out_figures& out) {
  const std::size_t classes = test.classes;
  for (std::size_t c = 0; c < classes; ++c) {
    const bool named = c < test.class_names.size() && !test.class_names[c].empty();
    out.labels.push_back({named ? test.class_names[c] : std::to_string(c)});
  }
  const bool whole = classes <= held_out_figures::confusion_classes_max;
  if (whole) out.confusion.resize(classes * classes);
  for (std::size_t i = 0; i < truth.size(); ++i) {
    const auto row = static_cast<std::size_t>(truth[i]);
    const auto column = static_cast<std::size_t>(said[i]);
    ++out.labels[row].examples;
    out.labels[row].right += row == column ? 1 : 0;
    if (whole && column < classes) ++out.confusion[row * classes + column];
  }
}

/// The rarest class that has examples; of two that are equally rare, the later.
std::size_t rarest_held_out(const held_out_figures& f) {
  std::size_t rarest = 0;
  for (std::size_t c = 0; c < f.labels.size(); ++c) {
    const auto examples = f.labels[c].examples;
    const auto fewest = f.labels[rarest].examples;
    if (examples > 0 && (fewest == 0 || examples <= fewest)) rarest = c;
  }
  return rarest;
}

/// Keeps the point with the best F1 score, and the first that reaches each tenth of recall.
void keep_operating_points(const ranking& ranked, held_out_figures& out) {
  const auto f1 = [](const auto& p) {
    return 2 * p.precision * p.recall / (p.precision + p.recall);
  };
  const auto& best = *std::ranges::max_element(ranked.curve, {}, f1);
  out.best_f1 = {best.threshold, best.precision, best.recall};
  double tenths = 0;
  for (const auto& point : ranked.curve) {
    const double reached = std::floor(point.recall * 10 + 1e-9);
    if (reached > tenths) out.curve.push_back({point.threshold, point.precision, point.recall});
    tenths = reached;
  }
}

/// `probabilities`: examples × outputs.
void rank_classes(std::span<const float> truth, std::span<const float> probabilities,
                  held_out_figures& out) {
  const std::size_t outputs = probabilities.size() / truth.size();
  for (std::size_t c = 0; c < std::min(outputs, out.labels.size()); ++c) {
    std::vector<scored_example> scored(truth.size());
    for (std::size_t i = 0; i < truth.size(); ++i) {
      scored[i] = {probabilities[i * outputs + c], truth[i] == static_cast<float>(c)};
    }
    const auto ranked = rank_examples(std::move(scored));
    if (!ranked) continue;
    out.labels[c].auc = ranked->auc;
    out.labels[c].average_precision = ranked->average_precision;
    if (c == out.positive) keep_operating_points(*ranked, out);
  }
}

/// `unit`: what 1 in the target's own unit is in `truth` and `said`.
void measure_errors(std::span<const float> truth, std::span<const float> said, double unit,
                    held_out_figures& out) {
  const auto n = static_cast<double>(truth.size());
  const double mean = std::accumulate(truth.begin(), truth.end(), 0.0) / n;
  std::vector<double> off;
  double squares = 0;
  double spread = 0;
  for (std::size_t i = 0; i < truth.size(); ++i) {
    off.push_back(std::abs(double{said[i]} - double{truth[i]}) / unit);
    squares += off.back() * off.back();
    spread += (double{truth[i]} - mean) * (double{truth[i]} - mean);
  }
  out.rmse = std::sqrt(squares / n);
  out.deviation = std::sqrt(spread / n) / unit;
  std::ranges::sort(off);
  for (const double share : {0.5, 0.75, 0.9, 0.95, 1.0}) {
    const auto within = static_cast<std::size_t>(std::ceil(share * n - 1e-9));
    out.errors.push_back({share, off[std::max<std::size_t>(within, 1) - 1]});
  }
}

held_out_figures::member judge_member(const std::string& name, std::span<const float> truth,
                                      std::span<const float> said, bool classes, double unit) {
  held_out_figures::member out{name, truth.size()};
  double squares = 0;
  for (std::size_t i = 0; i < truth.size(); ++i) {
    out.right += classes && truth[i] == said[i] ? 1 : 0;
    squares += std::pow((double{said[i]} - double{truth[i]}) / unit, 2);
  }
  if (!classes && !truth.empty()) {
    out.rmse = std::sqrt(squares / static_cast<double>(truth.size()));
  }
  return out;
}

/// At each place of a text, the next token is the target.
std::vector<float> all_targets_of(const batch& examples, std::size_t each) {
  std::vector<float> targets;
  targets.reserve(examples.size() * each);
  for (std::size_t i = 0; i < examples.size(); ++i) {
    const auto later = examples.slice(i, 1).inputs.last(each - 1);
    targets.insert(targets.end(), later.begin(), later.end());
    targets.push_back(examples.targets[i]);
  }
  return targets;
}

}  // namespace

std::shared_ptr<const held_out_figures> look_into(
    const optimizers::model& learned, const dataset* test, std::size_t examples_max,
    const messages::tensor& parameters, const target_scaling& scaled,
    std::span<const member_examples> members, const std::optional<decision_threshold>& threshold) {
  if (test == nullptr || test->size() == 0 || !parameters.all_finite()) return nullptr;
  if (test->tokenizer) return nullptr;  // tens of thousands of classes, nearly all without example
  const auto* sayer = dynamic_cast<const predictor*>(&learned);
  if (sayer == nullptr) return nullptr;
  const std::size_t n = examples_max == 0 ? test->size() : std::min(examples_max, test->size());
  const batch examples{std::span(test->inputs).first(n * test->features),
                       std::span(test->targets).first(n)};
  const auto said = sayer->predict_all_targets(parameters.values(), examples);
  if (said.empty()) return nullptr;
  const std::size_t each = said.size() / n;
  const auto truth = all_targets_of(examples, each);
  auto out = std::make_shared<held_out_figures>();
  out->examples = truth.size();
  if (test->classes > 0) {
    count_classes(*test, truth, said, *out);
    out->positive = threshold ? threshold->positive : rarest_held_out(*out);
    out->threshold = threshold ? double{threshold->probability} : 0;
    if (each == 1 && test->classes <= held_out_figures::confusion_classes_max) {
      rank_classes(truth, sayer->probabilities(parameters.values(), examples), *out);
    }
  } else {
    measure_errors(truth, said, double{scaled.factor}, *out);
  }
  std::size_t from = 0;
  for (const auto& one : members) {
    if (one.train + one.test == 0) continue;  // it is in another process
    const std::size_t count = std::min(one.test, n - from);
    auto member = judge_member(one.name, std::span(truth).subspan(from * each, count * each),
                               std::span(said).subspan(from * each, count * each),
                               test->classes > 0, double{scaled.factor});
    if (count > 0)
      member.loss = learned.evaluate(parameters.values(), examples.slice(from, count)).loss;
    out->members.push_back(std::move(member));
    from += count;
  }
  return out;
}

}  // namespace starling::optimizers

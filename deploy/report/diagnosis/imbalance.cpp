#include "deploy/report/diagnosis/imbalance.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "deploy/config/value.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/held_out/precision_recall.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::deploy {
namespace {

double recall_of_label(const held_out_figures::label& label) {
  return static_cast<double>(label.right) / static_cast<double>(label.examples);
}

/// Among more than two classes, one or two examples are likelier a slip than a class.
std::optional<std::size_t> missed_rare_class(const held_out_figures& f) {
  constexpr double recall_max = 0.2;
  constexpr double common_recall_min = 0.5;
  const std::uint64_t examples_min = f.labels.size() == 2 ? 1 : 3;
  std::optional<std::size_t> rarest;
  for (std::size_t c = 0; c < f.labels.size(); ++c) {
    const auto& label = f.labels[c];
    if (label.examples < examples_min) continue;
    if (!is_rare(f, c)) {
      if (recall_of_label(label) < common_recall_min) return std::nullopt;
    } else if (recall_of_label(label) <= recall_max &&
               (!rarest || label.examples < f.labels[*rarest].examples)) {
      rarest = c;
    }
  }
  return rarest;
}

std::vector<std::string> imbalance_advice(const held_out_figures& f, std::size_t rare,
                                          const swarm_options& options) {
  std::vector<std::string> advice;
  if (const auto how = optimizers::local_optimizer(options.strategy)) {
    advice.emplace_back(optimizers::work_of(*how).class_weights.any() || options.privacy.enabled()
                            ? "raise its weight in strategy.class_weights"
                            : "set strategy.class_weights to balanced");
  }
  // From its base rate on, a calibrated model weighs the errors of both sides alike.
  const double base_rate =
      static_cast<double>(f.labels[rare].examples) / static_cast<double>(f.examples);
  const bool lower = f.threshold > 0 && f.positive == rare;
  advice.push_back(
      lower ? "lower evaluation.threshold (" + optimizers::rounded_text(f.threshold, 4) + ")"
            : "set evaluation.threshold to about " + optimizers::rounded_text(base_rate, 2) +
                  " and evaluation.positive to " + quoted(printable(f.labels[rare].name)));
  return advice;
}

}  // namespace

diagnosis diagnose_imbalance(const held_out_figures& f, const swarm_options& options) {
  if (std::holds_alternative<dataset::text>(options.data)) return {};  // rare tokens are normal
  const auto rare = missed_rare_class(f);
  if (!rare) return {};
  const auto& label = f.labels[*rare];
  std::string finding = "the classes are imbalanced: '" + printable(label.name) + "' is rare (" +
                        grouped(label.examples) + " of " + grouped(f.examples) +
                        " held-out examples), and the model finds " + grouped(label.right) +
                        " of them";
  if (!std::isnan(label.auc)) finding += " at an AUC of " + fixed(label.auc, 2);
  return {finding, imbalance_advice(f, *rare, options)};
}

bool learned_despite_imbalance(const held_out_figures& f) {
  bool imbalanced = false;
  double classes = 0;
  double recalls = 0;
  double inverse_sizes = 0;
  for (std::size_t c = 0; c < f.labels.size(); ++c) {
    if (f.labels[c].examples == 0) continue;
    imbalanced = imbalanced || is_rare(f, c);
    ++classes;
    recalls += recall_of_label(f.labels[c]);
    inverse_sizes += 1 / static_cast<double>(f.labels[c].examples);
  }
  if (!imbalanced) return false;
  // Guessing makes the recalls add up to 1. With few examples, one standard error is all that can
  // be asked for.
  const double error = std::sqrt(inverse_sizes * (classes - 1)) / classes;
  return recalls > 1 + error;
}

}  // namespace starling::deploy

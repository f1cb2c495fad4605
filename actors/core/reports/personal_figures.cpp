#include "actors/core/reports/personal_figures.hpp"

#include <cmath>
#include <tuple>

namespace starling::actors {

void take_personal_figures(const std::vector<personal_result>& all, round_report& into) {
  round_report mean;
  mean.loss_min = mean.loss_max = mean.accuracy_min = mean.accuracy_max = std::nan("");
  double examples = 0;
  for (const auto& one : all) {
    if (one.examples == 0) continue;
    const auto weight = static_cast<double>(one.examples);
    examples += weight;
    mean.loss += weight * one.loss;
    mean.accuracy += weight * one.accuracy;
    mean.loss_min = std::fmin(mean.loss_min, one.loss);
    mean.loss_max = std::fmax(mean.loss_max, one.loss);
    mean.accuracy_min = std::fmin(mean.accuracy_min, one.accuracy);
    mean.accuracy_max = std::fmax(mean.accuracy_max, one.accuracy);
  }
  if (examples == 0) return;
  into.loss = mean.loss / examples;
  into.accuracy = mean.accuracy / examples;
  std::tie(into.loss_min, into.loss_max, into.accuracy_min, into.accuracy_max) =
      std::tie(mean.loss_min, mean.loss_max, mean.accuracy_min, mean.accuracy_max);
}

void take_personal_figures(run_result& result) {
  round_report figures;
  std::tie(figures.loss, figures.accuracy, figures.accuracy_min) =
      std::tie(result.loss, result.accuracy, result.accuracy_min);
  take_personal_figures(result.personal, figures);
  std::tie(result.loss, result.accuracy, result.accuracy_min) =
      std::tie(figures.loss, figures.accuracy, figures.accuracy_min);
}

}  // namespace starling::actors

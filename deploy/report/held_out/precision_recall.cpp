#include "deploy/report/held_out/precision_recall.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/plots.hpp"

namespace starling::deploy {
namespace {

std::string percent_of_count(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return "-";
  return fixed(100 * static_cast<double>(part) / static_cast<double>(whole), 1) + " %";
}

}  // namespace

double mean_auc(const held_out_figures& f) {
  double sum = 0;
  double classes = 0;
  for (const auto& label : f.labels) {
    if (std::isnan(label.auc)) continue;
    sum += label.auc;
    ++classes;
  }
  return classes == 0 ? std::numeric_limits<double>::quiet_NaN() : sum / classes;
}

bool is_rare(const held_out_figures& f, std::size_t label) {
  constexpr std::uint64_t ratio_min = 4;
  const auto commonest = std::ranges::max_element(f.labels, {}, &held_out_figures::label::examples);
  const auto examples = f.labels[label].examples;
  return examples > 0 && examples <= commonest->examples / ratio_min;
}

bool has_positive_class(const held_out_figures& f) {
  return !f.curve.empty() && (f.labels.size() == 2 || f.threshold > 0 || is_rare(f, f.positive));
}

std::string positive_class_line(const held_out_figures& f) {
  const auto& label = f.labels[f.positive];
  std::uint64_t predicted = 0;
  for (std::size_t at = f.positive; at < f.confusion.size(); at += f.labels.size()) {
    predicted += f.confusion[at];
  }
  return "AUC " + fixed(label.auc, 3) + "   average precision " +
         fixed(label.average_precision, 3) + "   recall " +
         percent_of_count(label.right, label.examples) + "   precision " +
         percent_of_count(label.right, predicted);
}

std::string precision_recall_figure(const held_out_figures& f) {
  if (!has_positive_class(f)) return "";
  line_plot plot;
  plot.name = "Precision by recall";
  plot.x = {.at = {}, .names = {}, .step = 10, .title = "recall, %", .regular = false};
  plot.y = {.unit = measure::fraction, .from_zero = true};
  auto& precision = plot.lines.emplace_back(series{"precision", "peer", {}});
  for (const auto& point : f.curve) {
    plot.x.at.push_back(100 * point.recall);
    plot.x.names.push_back("threshold " + describe(measure::real, point.threshold));
    precision.values.push_back(point.precision);
  }
  const auto& label = f.labels[f.positive];
  return figure_block("Precision and recall",
                      "Of class '" + printable(label.name) + "', as the threshold falls. AUC " +
                          fixed(label.auc, 3) + ", average precision " +
                          fixed(label.average_precision, 3) + "; F1 is best at threshold " +
                          describe(measure::real, f.best_f1.threshold) + ".",
                      "", draw(plot));
}

}  // namespace starling::deploy

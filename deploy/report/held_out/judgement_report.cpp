#include "deploy/report/held_out/judgement_report.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <numeric>
#include <vector>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/report/held_out/held_out_json.hpp"
#include "deploy/report/held_out/precision_recall.hpp"

namespace starling::deploy {

namespace {

using text_rows = std::vector<std::vector<std::string>>;

constexpr std::size_t matrix_classes_max = 20;  // wider ones fit no terminal
constexpr std::size_t listed_mistakes_max = 20;

std::uint64_t right_in(const held_out_figures& f) {
  std::uint64_t right = 0;
  for (const auto& label : f.labels) right += label.right;
  return right;
}

std::string share(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return "-";
  return fixed(100 * static_cast<double>(part) / static_cast<double>(whole), 1) + " %";
}

std::string rows(std::uint64_t count) {
  return grouped(count) + (count == 1 ? " row" : " rows");
}

/// Recall: of the rows of a class; precision: of the rows that were taken for it.
text_rows class_rows(const held_out_figures& f) {
  const std::size_t n = f.labels.size();
  text_rows out{{"class", "rows", "right", "recall", "precision"}};
  for (std::size_t i = 0; i < n; ++i) {
    const auto& label = f.labels[i];
    std::uint64_t taken = 0;
    for (std::size_t row = 0; row < n && !f.confusion.empty(); ++row) {
      taken += f.confusion[row * n + i];
    }
    if (label.examples == 0 && taken == 0) continue;
    out.push_back({label.name, grouped(label.examples), grouped(label.right),
                   share(label.right, label.examples), share(label.right, taken)});
  }
  return out;
}

std::string matrix_text(const held_out_figures& f) {
  const std::size_t n = f.labels.size();
  text_rows out{{"true class"}};
  for (const auto& label : f.labels) out[0].push_back(label.name);
  for (std::size_t i = 0; i < n; ++i) {
    auto& row = out.emplace_back(1, f.labels[i].name);
    for (std::size_t j = 0; j < n; ++j) row.push_back(grouped(f.confusion[i * n + j]));
  }
  return "\nTaken for:\n" + text_table(out);
}

/// Of more classes than a matrix has room for, the most frequent.
std::string mistakes_text(const held_out_figures& f) {
  const std::size_t n = f.labels.size();
  std::vector<std::size_t> wrong;
  for (std::size_t i = 0; i < f.confusion.size(); ++i) {
    if (i / n != i % n && f.confusion[i] > 0) wrong.push_back(i);
  }
  if (wrong.empty()) return "";
  std::ranges::stable_sort(wrong, std::greater(), [&](std::size_t i) { return f.confusion[i]; });
  text_rows out{{"true class", "taken for", "rows"}};
  for (std::size_t k = 0; k < std::min(wrong.size(), listed_mistakes_max); ++k) {
    const std::size_t i = wrong[k];
    out.push_back({f.labels[i / n].name, f.labels[i % n].name, grouped(f.confusion[i])});
  }
  return "\nMost frequent mistakes:\n" + text_table(out);
}

/// AUC of each class, and what other thresholds would give for the positive one.
std::string ranking_tables(const held_out_figures& f) {
  if (std::isnan(mean_auc(f))) return "";
  text_rows classes{{"class", "AUC", "average precision"}};
  for (const auto& label : f.labels) {
    if (std::isnan(label.auc)) continue;
    classes.push_back({label.name, fixed(label.auc, 3), fixed(label.average_precision, 3)});
  }
  std::string out = "\nEach class against the rest:\n" + text_table(classes);
  if (!has_positive_class(f)) return out;
  text_rows points{{"threshold", "recall", "precision"}};
  for (const auto& p : f.curve) {
    points.push_back({describe(measure::real, p.threshold), fixed(100 * p.recall, 1) + " %",
                      fixed(100 * p.precision, 1) + " %"});
  }
  return out + "\nThresholds for '" + printable(f.labels[f.positive].name) + "' (F1 is best at " +
         describe(measure::real, f.best_f1.threshold) + "):\n" + text_table(points);
}

std::string errors_text(const held_out_figures& f) {
  text_rows out{{"of the rows", "off by at most"}};
  for (const auto& q : f.errors) {
    out.push_back({fixed(100 * q.share, 0) + " %", describe(measure::real, q.error)});
  }
  return "root mean square error " + describe(measure::real, f.rmse) + "; always the mean gives " +
         describe(measure::real, f.deviation) + "\n\n" + text_table(out);
}

}  // namespace

std::string to_text(const optimizers::judgement& of) {
  if (!of.figures) return "no row has a truth to compare with\n";
  const auto& f = *of.figures;
  std::string out = rows(f.examples);
  if (of.left_out > 0) out += " (" + grouped(of.left_out) + " more without a known label)";
  if (f.labels.empty()) return out + ": " + errors_text(f);
  const auto right = right_in(f);
  out += ": accuracy " + share(right, f.examples) + ", " + grouped(right) + " right";
  if (f.threshold > 0) {
    out += "; '" + printable(f.labels[f.positive].name) + "' is predicted from probability " +
           describe(measure::real, f.threshold);
  }
  out += "\n\n" + text_table(class_rows(f));
  if (f.confusion.empty()) return out;
  return out + (f.labels.size() <= matrix_classes_max ? matrix_text(f) : mistakes_text(f)) +
         ranking_tables(f);
}

std::string to_json(const optimizers::judgement& of) {
  const auto text = [](const std::string& name) {
    return nlohmann::json(name).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  };
  std::string out = "{\n  \"target\": " + (of.target.empty() ? "null" : text(of.target)) +
                    ",\n  \"examples\": " + std::to_string(of.figures ? of.figures->examples : 0) +
                    ",\n  \"left_out\": " + std::to_string(of.left_out);
  if (of.figures && !of.figures->labels.empty()) {
    const double accuracy =
        static_cast<double>(right_in(*of.figures)) / static_cast<double>(of.figures->examples);
    out += ",\n  \"accuracy\": " + nlohmann::json(accuracy).dump();
  }
  return out + held_out_member(of.figures.get()) + "\n}\n";
}

}  // namespace starling::deploy

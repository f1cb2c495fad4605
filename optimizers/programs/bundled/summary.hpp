#pragma once

#include <stdexcept>

#include "optimizers/programs/bundled/analysis.hpp"
#include "optimizers/programs/statistics/private_sums.hpp"

namespace starling::programs {

struct summary_layout {
  std::string by;
  std::vector<std::string> groups{"all"};
  declared_levels levels;
  std::map<std::string, std::vector<double>> breaks;
  std::vector<std::string> numeric;
  std::vector<std::string> columns;
  std::map<std::string, std::size_t> first_bin;  ///< Of each column that has bins, within a group.
  std::size_t bins = 0;
  std::vector<std::string> ranked;  ///< The columns that get quartiles from a search.
  std::vector<double> percentiles;  ///< Which that search finds besides.
  std::map<std::string, std::string> bounds;

  explicit summary_layout(const bundled_options& options)
      : by(option_text(options, "by")), columns(option_names(options, "columns")) {
    auto used = columns;
    if (!by.empty()) used.push_back(by);
    levels = option_levels(options, used);
    if (!by.empty() && !levels.contains(by)) {
      throw std::invalid_argument("--by needs the categories: add --levels " + by + "=a,b");
    }
    if (!by.empty()) groups = levels.at(by);
    for (const auto& column : columns) {
      if (!levels.contains(column)) numeric.push_back(column);
    }
    breaks = option_breaks(options, numeric);
    bounds = option_by_column(options, "bounds", numeric);
    if (options.contains("percentiles")) {
      percentiles = parse_grid("percentiles", option_text(options, "percentiles"));
      if (percentiles.size() > 20 || percentiles.front() <= 0 || percentiles.back() >= 100 ||
          wants_privacy(options))
        throw std::invalid_argument(
            "--percentiles: expected at most 20 numbers between 0 and 100, and no --epsilon");
    }
    for (const auto& column : numeric) {
      if (!wants_privacy(options) &&
          (breaks.contains(column) || option_flag(options, "quartiles") || !percentiles.empty()))
        ranked.push_back(column);
    }
    for (const auto& column : columns) {
      if (bins_of(column) > 0) first_bin[column] = bins;
      bins += bins_of(column);
    }
  }
  [[nodiscard]] private_sums privacy(const bundled_options& options) const {
    return {options, first_bin.size() + bounds.size(), by, levels};
  }

  [[nodiscard]] std::size_t bins_of(const std::string& column) const {
    if (levels.contains(column)) return levels.at(column).size();
    return breaks.contains(column) ? breaks.at(column).size() + 1 : 0;
  }
};

void interpret_summary(const program_outputs& outputs, program_results& results);

}  // namespace starling::programs

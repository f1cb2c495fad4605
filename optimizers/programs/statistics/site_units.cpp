#include "optimizers/programs/statistics/site_units.hpp"

#include <numbers>

#include "optimizers/programs/recorder/operators.hpp"

namespace starling::programs {

void record_unit_check(const value& means, const value& mean_squares, const value& rows) {
  auto& g = means.owner();
  if (g.is_at_each_site()) return;
  const auto size = maximum(abs(means), 1e-100);
  const auto relative_error = sqrt(abs(mean_squares - means * means) / maximum(rows, 1)) / size;
  const auto is_indicator = abs(mean_squares - means) <= 1e-9 * size;
  const auto counts = (relative_error < 0.35) & !is_indicator;
  const auto own = where(counts, log(size), 0);
  const auto others = g.broadcast(g.sum("unit_sites", cast(counts))) - 1;
  const auto theirs = (g.broadcast(g.sum("unit_logarithms", own)) - own) / maximum(others, 1);
  const auto differs = abs(own - theirs) > std::numbers::ln2 + 3 * relative_error;
  g.output("unit_outliers", g.sum("unit_outliers", cast(counts & (others > 0) & differs)));
}

void record_unit_check(const value& x) {
  const auto rows = maximum(total(cast(!is_nan(x)), {0}), 1);
  const auto filled = where(is_nan(x), 0, x);
  record_unit_check(total(filled, {0}) / rows, total(filled * filled, {0}) / rows, rows);
}

void report_unit_check(const std::vector<std::string>& columns, const program_outputs& outputs,
                       program_results& results) {
  if (!outputs.has("unit_outliers")) return;
  const auto outliers = outputs.numbers("unit_outliers", columns.size());
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (outliers[i] > 0)
      results.warnings.push_back(
          "the mean of '" + columns[i] +
          "' differs more than twofold between sites: another unit? `summary --by-site` shows it");
  }
}

}  // namespace starling::programs

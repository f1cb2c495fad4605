#include "optimizers/datasets/schema/unit_check.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <iterator>
#include <map>
#include <numeric>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"

namespace starling::optimizers {
namespace {

/// Standard errors that a difference must exceed; high, since many columns are compared.
constexpr double standard_errors_min = 4;
/// Assumed where a site does not report its rows.
constexpr double rows_assumed = 100;

/// By the name of the column in small letters.
using columns_of_sites = std::map<std::string, std::vector<site_column>>;

/// Without a summary, the scaling stands in for the moments.
void collect_columns(const member_schema& site, columns_of_sites& into) {
  const auto& schema = site.schema;
  const auto& scaling = schema.scaling;
  const auto add = [&](const std::string& name, std::size_t i, float offset, float factor) {
    column_moments moments{offset, 1 / double{factor}, rows_assumed};
    if (const auto& summary = schema.summary) {
      if (i >= summary->means.size()) return;
      moments = {summary->means[i], summary->deviations[i], static_cast<double>(summary->rows)};
    }
    into[in_small_letters(name)].push_back({site.name, name, moments});
  };
  for (std::size_t i = 0; i < schema.inputs.size(); ++i) {
    if (parse_input_name(schema.inputs[i]).what != input_name::kind::number) continue;
    add(schema.inputs[i], i, i < scaling.offset.size() ? scaling.offset[i] : 0,
        i < scaling.factor.size() ? scaling.factor[i] : 1);
  }
  if (schema.classes.empty()) {
    add(schema.label, schema.inputs.size(), schema.target.offset, schema.target.factor);
  }
}

/// Whether two units in common use differ by e to this power. Beyond a factor of 8 any may.
bool is_unit_factor(double logarithm, double error) {
  // Miles, pounds, inches, feet, gallons, kilojoules, weeks, and millimetres of mercury.
  constexpr std::array factors{1.609, 2.205, 2.54, 3.281, 3.785, 4.184, 7.0, 7.501};
  return logarithm >= std::log(8.0) || std::ranges::any_of(factors, [&](double factor) {
           return std::abs(logarithm - std::log(factor)) <= 0.1 + std::min(2 * error, 0.1);
         });
}

/// Whether `own` is `celsius` in kelvins or degrees Fahrenheit.
bool is_other_temperature(const column_moments& own, const column_moments& celsius) {
  const auto fits = [&](double factor, double offset) {
    const double mean = factor * celsius.mean + offset, deviation = factor * celsius.deviation;
    return std::abs(own.mean - mean) <= std::max(deviation, 2.0) &&
           own.deviation < 1.5 * deviation && deviation < 1.5 * own.deviation &&
           std::abs(own.mean - celsius.mean) > 2 * deviation;
  };
  return fits(1, 273.15) || fits(1.8, 32);
}

/// "100" for 97: sampling hides that a factor is a power of ten.
std::string scale_factor_text(double factor) {
  const double power = std::pow(10.0, std::round(std::log10(factor)));
  return rounded_text(std::abs(factor / power - 1) < 0.1 ? power : factor, 2);
}

/// A line where `own`, which may be one of `all`, differs from more than half of the others.
std::optional<std::string> unit_remark(const site_column& own, std::span<const site_column> all,
                                       const std::string& elsewhere) {
  constexpr std::size_t compared_max = 32;
  std::size_t compared = 0;
  std::size_t shifted = 0;
  std::vector<double> factors;
  for (std::size_t i = 0; i < all.size(); i += 1 + all.size() / compared_max) {
    const auto& other = all[i];
    if (&other == &own || other.moments.deviation == 0) continue;
    ++compared;
    const auto difference = compare_scales(own.moments, other.moments);
    if (!difference) continue;
    factors.push_back(difference->factor);
    shifted += difference->shifted ? 1 : 0;
  }
  if (2 * factors.size() <= compared) return std::nullopt;
  if (2 * shifted > factors.size()) {
    return "'" + own.name + "' lies around " + rounded_text(own.moments.mean, 3) + " in " +
           own.site + ", far from its values " + elsewhere + ": is it another unit?";
  }
  std::ranges::sort(factors);
  const double factor =
      std::midpoint(factors[(factors.size() - 1) / 2], factors[factors.size() / 2]);
  return "'" + own.name + "' is " + scale_factor_text(factor) + " times as large in " + own.site +
         " as " + elsewhere + ": is it another unit?";
}

std::vector<std::string> unit_remarks_of(const member_schema& own, const columns_of_sites& others,
                                         const std::string& elsewhere) {
  columns_of_sites mine;
  collect_columns(own, mine);
  std::vector<std::string> remarks;
  for (const auto& [key, columns] : mine) {
    const auto theirs = others.find(key);
    if (theirs == others.end()) continue;
    if (auto line = unit_remark(columns.front(), theirs->second, elsewhere)) {
      remarks.push_back(*std::move(line));
    }
  }
  return remarks;
}

}  // namespace

std::optional<scale_difference> compare_scales(const column_moments& own,
                                               const column_moments& other) {
  const auto says_nothing = [](const column_moments& m) {
    return !(m.deviation > 0) || m.rows < 2;
  };
  const auto is_binary = [](const column_moments& m) {
    return m.deviation > 0.01 && are_zeros_and_ones(m.mean, m.deviation);
  };
  if (says_nothing(own) || says_nothing(other) || is_binary(own) || is_binary(other)) return {};
  const double spread = std::log(own.deviation / other.deviation);
  const double spread_error = std::sqrt(0.5 / own.rows + 0.5 / other.rows);
  // The squared standard error of the logarithm of the mean.
  const auto variance = [](const column_moments& m) {
    return std::pow(m.deviation / m.mean, 2) / m.rows;
  };
  if (own.mean * other.mean > 0) {
    const double level = std::log(own.mean / other.mean);
    const double level_error = std::sqrt(variance(own) + variance(other));
    // A unit scales the spread too. Older patients have a larger mean age, but hardly more spread.
    const double leeway =
        std::min(std::max(0.2, std::abs(level) / 6) + 2 * spread_error, std::abs(level) / 3);
    if (std::abs(level) >= standard_errors_min * level_error &&
        is_unit_factor(std::abs(level), level_error) && std::abs(spread - level) <= leeway)
      return scale_difference{own.mean / other.mean};
  }
  const auto is_centred = [](const column_moments& m) {
    return std::abs(m.mean) < m.deviation * std::max(0.25, standard_errors_min / std::sqrt(m.rows));
  };
  // Columns whose spread exceeds their mean often have heavy tails, and so a less certain spread.
  if (is_centred(own) && is_centred(other) &&
      std::abs(spread) >= std::log(2.0) + standard_errors_min * spread_error &&
      own.mean * other.mean * 100 < own.deviation * other.deviation) {
    return scale_difference{own.deviation / other.deviation};
  }
  if (is_other_temperature(own, other) || is_other_temperature(other, own))
    return scale_difference{.shifted = true};
  return std::nullopt;
}

std::vector<std::string> compare_column_units(std::span<const site_column> all) {
  std::vector<std::string> remarks;
  // Of two sites neither is the odd one: one line names both.
  const bool pair = all.size() == 2;
  const bool first_is_wider = pair && all[0].moments.deviation >= all[1].moments.deviation;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (pair && i != (first_is_wider ? 0U : 1U)) continue;
    if (auto line = unit_remark(all[i], all, pair ? "in " + all[1 - i].site : "elsewhere")) {
      remarks.push_back(*std::move(line));
    }
  }
  return remarks;
}

std::vector<std::string> compare_units(std::span<const member_schema> sites) {
  columns_of_sites columns;
  for (const auto& site : sites) collect_columns(site, columns);
  std::vector<std::string> remarks;
  for (const auto& [key, all] : columns)
    std::ranges::move(compare_column_units(all), std::back_inserter(remarks));
  return remarks;
}

std::vector<std::string> compare_units(const member_schema& own,
                                       std::span<const member_schema> others) {
  columns_of_sites columns;
  for (const auto& site : others) collect_columns(site, columns);
  return unit_remarks_of(own, columns, "elsewhere");
}

std::vector<std::string> compare_units_with_given(
    const member_schema& own, const std::vector<starling::dataset::given_scale>& given) {
  columns_of_sites columns;
  for (const auto& one : given) {
    columns[in_small_letters(one.name)].push_back(
        {{}, one.name, {one.mean, one.deviation, rows_assumed}});
  }
  return unit_remarks_of(own, columns, "in data.given");
}

}  // namespace starling::optimizers

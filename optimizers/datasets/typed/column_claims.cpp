#include "optimizers/datasets/typed/column_claims.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <set>
#include <unordered_map>

#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/schema/majority_spelling.hpp"

namespace starling::optimizers {

void winsorise(std::vector<double>& values, std::size_t liars) {
  if (values.empty() || liars == 0) return;
  auto sorted = values;
  std::ranges::sort(sorted);
  const auto cut = std::min(liars, (sorted.size() - 1) / 2);
  for (double& x : values) x = std::clamp(x, sorted[cut], sorted[sorted.size() - 1 - cut]);
}

void column_claims::add(const site_profile& site, const column_profile& column) {
  if (!column.is(column_profile::is_excluded) && (claims_.empty() || claims_.back().site != &site))
    claims_.push_back({&site, &column});
}

std::size_t column_claims::count(column_profile::trait one) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(claims_, [one](const claim& said) { return said.column->is(one); }));
}

bool column_claims::all_say(column_profile::trait one) const {
  std::size_t yes = 0, no = 0;
  for (const auto& [site, column] : claims_) {
    if (!column->is(column_profile::has_values)) continue;
    yes += column->is(one) ? 1 : 0;
    no += !column->is(one) && site->table.rows >= rows_to_judge_min ? 1 : 0;
  }
  return yes > no && no <= liars_;
}

bool column_claims::has_several_units() const {
  const auto common = unit();
  const auto others = std::ranges::count_if(claims_, [&](const claim& said) {
    return !said.column->unit.empty() && said.column->unit != common;
  });
  return static_cast<std::size_t>(others) > liars_;
}

column_type column_claims::type() const {
  std::size_t dates = 0, numbers = 0, categories = 0;
  std::size_t measured = 0;  // sites whose values are too many to be categories
  for (const auto& [site, column] : claims_) {
    if (!column->is(column_profile::has_values)) continue;
    ++(column->type == column_type::date     ? dates
       : column->type == column_type::number ? numbers
                                             : categories);
    measured += column->type != column_type::category && !column->may_be_categories() ? 1 : 0;
  }
  if (categories > 0 && dates + numbers == 0) return column_type::category;
  if (categories > liars_ && categories > measured) return column_type::category;
  const bool has_codes = count(column_profile::is_code) > liars_ || has_several_units();
  if (has_codes && measured <= liars_) return column_type::category;
  return dates > numbers ? column_type::date : column_type::number;
}

std::string column_claims::unit() const {
  std::map<std::string, std::size_t> sites;
  for (const auto& said : claims_) {
    if (!said.column->unit.empty()) ++sites[said.column->unit];
  }
  const auto most = std::ranges::max_element(sites, {}, [](const auto& one) { return one.second; });
  return most == sites.end() ? "" : most->first;
}

column_claims::scale column_claims::pooled(bool is_range) const {
  std::vector<double> rows, centres, widths, varying;
  for (const auto& [site, column] : claims_) {
    if (!column->is(column_profile::has_moments)) continue;
    rows.push_back(static_cast<double>(site->table.rows));
    centres.push_back(column->centre.value());
    widths.push_back(column->width.value());
    if (widths.back() > 0) varying.push_back(widths.back());
  }
  if (rows.empty()) return {};
  // A constant says nothing of the unit, so it does not bound the others' widths.
  for (auto* values : {&rows, &centres, &varying}) winsorise(*values, liars_);
  for (auto next = varying.begin(); double& width : widths) width = width > 0 ? *next++ : 0;
  const auto [low, high] = std::ranges::minmax(centres);
  if (is_range) {
    double end = high;
    for (std::size_t i = 0; i < rows.size(); ++i) end = std::max(end, centres[i] + widths[i]);
    return {low, end - low};
  }
  const double total = std::accumulate(rows.begin(), rows.end(), 0.0);
  const double mean = std::clamp(
      std::inner_product(rows.begin(), rows.end(), centres.begin(), 0.0) / total, low, high);
  double squares = 0;
  for (std::size_t i = 0; i < rows.size(); ++i)
    squares += rows[i] * (widths[i] * widths[i] + (centres[i] - mean) * (centres[i] - mean));
  return {mean, std::sqrt(squares / total)};
}

std::vector<std::vector<std::string>> column_claims::spelled_levels() const {
  std::vector<std::vector<std::string>> by_site;
  by_site.reserve(claims_.size());
  spellings_by_site spellings;
  for (const auto& said : claims_) {
    auto& own = spellings.emplace_back();
    for (auto& level : by_site.emplace_back(said.column->levels)) own.push_back(&level);
  }
  if (by_site.size() > 1) adopt_majority_spelling(spellings, spelled::level);
  return by_site;
}

std::vector<column_claims> claims_by_column(std::span<const site_profile> sites,
                                            std::size_t liars) {
  std::vector<std::vector<std::string>> names(sites.size());
  spellings_by_site spellings(sites.size());
  for (std::size_t s = 0; s < sites.size(); ++s) {
    for (const auto& column : sites[s].table.columns) names[s].push_back(column.column);
    for (auto& name : names[s]) spellings[s].push_back(&name);
  }
  if (sites.size() > 1) adopt_majority_spelling(spellings, spelled::column);
  std::vector<column_claims> all;
  std::unordered_map<std::string, std::size_t> positions;
  for (std::size_t s = 0; s < sites.size(); ++s) {
    for (std::size_t i = 0; i < names[s].size(); ++i) {
      const auto [entry, is_new] = positions.try_emplace(names[s][i], all.size());
      if (is_new) all.emplace_back(names[s][i], liars);
      all[entry->second].add(sites[s], sites[s].table.columns[i]);
    }
  }
  return all;
}

std::vector<std::string> merge_levels(const std::vector<std::vector<std::string>>& by_site,
                                      std::size_t most) {
  std::set<std::string> taken;
  for (std::size_t rank = 0, found = 1; found > 0; ++rank) {
    found = 0;
    for (const auto& own : by_site) {
      if (rank >= own.size() || taken.size() == most) continue;
      taken.insert(own[rank]);
      ++found;
    }
  }
  std::vector<std::string> levels(taken.begin(), taken.end());
  const auto value = [](const std::string& level) { return read_float64(level, '.'); };
  if (std::ranges::all_of(levels, [&](const auto& level) { return value(level).has_value(); }))
    std::ranges::stable_sort(levels, {}, value);
  return levels;
}

}  // namespace starling::optimizers

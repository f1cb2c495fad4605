#include "optimizers/datasets/typed/site_differences.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/schema/unit_check.hpp"
#include "optimizers/datasets/typed/level_index.hpp"

namespace starling::optimizers {

namespace {

bool has_standard_scale(const starling::dataset::csv& options) {
  return options.scale == starling::dataset::scaling::standard ||
         options.scale == starling::dataset::scaling::found_out;
}

column_moments moments_of(const site_profile& site, const column_profile& column) {
  return {column.centre.value(), column.width.value(), static_cast<double>(site.table.rows)};
}

std::string first_levels(const std::vector<std::string>& levels) {
  constexpr std::size_t shown_max = 3;
  std::string text;
  for (std::size_t i = 0; i < std::min(levels.size(), shown_max); ++i)
    text += (i == 0 ? "" : ", ") + quoted_cell(levels[i]);
  return levels.size() > shown_max ? text + ", …" : text;
}

/// "m" and "f" at one site, "male" and "female" at the others.
std::vector<std::string> isolated_sites(const column_claims& column) {
  constexpr std::size_t coding_levels_max = 10;  // more are places or products of that site
  const auto by_site = column.spelled_levels();
  std::map<std::string, std::size_t> sites_with;
  for (const auto& own : by_site) {
    for (const auto& level : own) ++sites_with[level];
  }
  std::vector<std::string> lines;
  std::map<std::string, std::string> by_number;
  for (const auto& [level, sites] : sites_with) {
    const auto [first, is_new] = by_number.try_emplace(comparable_word(level), level);
    if (!is_new && lines.empty() && by_site.size() > 1 && read_float64(level, '.')) {
      lines.push_back(quoted_cell(first->second) + " and " + quoted_cell(level) + " in " +
                      quoted_cell(column.name()) +
                      " are different values: has a site lost the zeros?");
    }
  }
  for (std::size_t s = 0; s < by_site.size(); ++s) {
    const auto& own = by_site[s];
    const auto& [site, said] = column.all()[s];
    if (said->is(column_profile::has_values) && said->type != column_type::category &&
        own.empty() && !said->may_be_categories()) {
      lines.push_back(site->site + " has numbers in " + quoted_cell(column.name()) +
                      ", where the other sites have categories");
    }
    if (own.size() < 2 || own.size() > coding_levels_max || own.size() == sites_with.size() ||
        std::ranges::any_of(own, [&](const auto& level) { return sites_with[level] > 1; }))
      continue;
    lines.push_back(site->site + " shares no value of " + quoted_cell(column.name()) +
                    " with the other sites: it has " + first_levels(own));
  }
  return lines;
}

std::vector<site_column> moments_by_site(const column_claims& column) {
  std::vector<site_column> all;
  for (const auto& [site, said] : column.all()) {
    if (said->is(column_profile::has_moments))
      all.push_back({site->site, column.name(), moments_of(*site, *said)});
  }
  return all;
}

/// Whether two sites' means are more than a deviation apart, and no unit explains it. The sites
/// then have different populations, in which any column may well be twice as large.
bool shows_other_population(std::span<const site_column> all) {
  if (all.size() < 2) return false;
  const auto [low, high] =
      std::ranges::minmax(all, {}, [](const auto& one) { return one.moments.mean; });
  const auto &a = low.moments, &b = high.moments;
  const double noise = 4 * std::sqrt(1 / a.rows + 1 / b.rows);
  return b.mean - a.mean > std::max(1.0, noise) * std::max(a.deviation, b.deviation) &&
         compare_column_units(all).empty();
}

bool spans_large_factor(std::span<const site_column> all) {
  const auto [low, high] =
      std::ranges::minmax(all, {}, [](const auto& one) { return one.moments.deviation; });
  return high.moments.deviation >= 8 * low.moments.deviation;
}

void note_units(std::span<const column_claims> claims, const typed_schema& schema,
                std::vector<std::string>& remarks, attributions& causes) {
  std::vector<std::vector<site_column>> columns;
  for (std::size_t i = 0; i < claims.size(); ++i) {
    const auto& column = schema.columns[i];
    if (column.type == column_type::number && column.use <= column_use::label)
      columns.push_back(moments_by_site(claims[i]));
  }
  const bool are_other_people = std::ranges::any_of(columns, shows_other_population);
  for (const auto& all : columns) {
    if (all.size() < 2 || (are_other_people && !spans_large_factor(all))) continue;
    for (auto& line : compare_column_units(all))
      remarks.push_back(
          attributed(causes, {run_cause::units_differ, all.front().name}, std::move(line)));
  }
}

std::string departure_of(const site_profile& site, const column_profile& own,
                         const schema_column& column, bool is_standard) {
  if (column.type == column_type::number && is_standard && own.is(column_profile::has_moments) &&
      column.factor != 1) {
    const column_moments trained{column.offset, 1 / column.factor, 100};
    return compare_scales(moments_of(site, own), trained)
               ? "has another scale than in the earlier training: is it another unit?"
               : "";
  }
  if (column.type != column_type::category) return {};
  const level_index known(column.levels);
  auto fresh = own.levels;
  std::erase_if(fresh, [&](const auto& level) { return known.find(level).has_value(); });
  if (fresh.empty()) return {};
  return "has values that the model does not know: " + first_levels(fresh) +
         (column.use == column_use::label ? "; their rows are left out"
                                          : "; only a new model can learn from them");
}

}  // namespace

void note_differences(std::span<const column_claims> claims, const typed_schema& schema,
                      const starling::dataset::csv& options, std::vector<std::string>& remarks,
                      attributions& causes) {
  for (std::size_t i = 0; i < claims.size(); ++i) {
    const auto& column = schema.columns[i];
    const auto note = [&](run_cause cause, std::vector<std::string> lines) {
      for (auto& line : lines)
        remarks.push_back(attributed(causes, {cause, column.name}, std::move(line)));
    };
    if (column.use == column_use::few_sites || column.may_be_absent) {
      note(run_cause::tables_differ,
           {quoted_cell(column.name) +
            (column.may_be_absent ? " counts as missing at the sites that lack it"
                                  : " is left out, since most sites lack it") +
            "; a mapping gives a column its common name"});
    }
    if (column.type == column_type::category &&
        claims[i].all_say(column_profile::resembles_dates)) {
      note(run_cause::not_a_date, {quoted_cell(column.name) +
                                   " looks like dates, but their order or their century is "
                                   "unclear, so they are categories; write them as 2024-05-17"});
    }
    if (column.use != column_use::input && column.use != column_use::label) continue;
    if (column.type == column_type::category)
      note(run_cause::tables_differ, isolated_sites(claims[i]));
  }
  if (options.scale != starling::dataset::scaling::range)
    note_units(claims, schema, remarks, causes);
}

void note_departures(std::span<const site_profile> sites, const starling::dataset::csv& options,
                     std::vector<std::string>& remarks, attributions& causes) {
  const auto& schema = *options.schema;
  std::vector<std::string> names;
  names.reserve(schema.columns.size());
  for (const auto& column : schema.columns) names.push_back(column.name);
  const column_index index(names);
  for (const auto& site : sites) {
    for (const auto& own : site.table.columns) {
      const auto position = index.find(own.column);
      if (!position || own.is(column_profile::is_excluded)) continue;
      const auto& column = schema.columns[*position];
      if (column.use != column_use::input && column.use != column_use::label) continue;
      const auto text = departure_of(site, own, column, has_standard_scale(options));
      if (text.empty()) continue;
      const bool has_levels = column.type == column_type::category;
      remarks.push_back(attributed(
          causes, {has_levels ? run_cause::undeclared_level : run_cause::units_differ, column.name},
          (site.site.empty() ? "" : site.site + ": ") + quoted_cell(column.name) + ' ' + text));
    }
  }
  const auto ignore = [&](const char* key) {
    remarks.push_back(attributed(
        causes, {run_cause::ignored_setting, key},
        std::string(key) + " is that of the earlier training, so that no trained row is held out"));
  };
  if (options.test_fraction != schema.split.test_fraction) ignore("data.test_fraction");
  if (options.validation_fraction != schema.split.validation_fraction)
    ignore("data.validation_fraction");
  const auto group = index.find(options.group);
  if (!options.group.empty() && (!group || schema.columns[*group].use != column_use::group))
    ignore("data.group");
}

}  // namespace starling::optimizers

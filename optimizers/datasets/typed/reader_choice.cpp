#include "optimizers/datasets/typed/reader_choice.hpp"

#include <algorithm>

#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/typed/column_claims.hpp"

namespace starling::optimizers {

namespace {

/// Reader 2 names a class by its number as a float32.
bool keeps_text_as_float(const std::string& level) {
  const auto number = read_number(level, '.');
  if (!number) return !read_number(take_unit(level), '.');
  const auto printed = shortest_decimal(*number);
  const bool is_padded_fraction = level.starts_with(printed) && printed.find('.') != printed.npos;
  return printed == level_key(level) || is_padded_fraction;
}

const char* fault_of_label(const column_claims& label, const schema_column& column) {
  if (column.type != column_type::category) return nullptr;
  if (label.count(column_profile::has_missing_words) > 0)
    return "take its missing values for a class";
  for (const auto& [site, said] : label.all()) {
    if (said->type != column_type::number) continue;
    std::vector<float> values;
    for (const auto& level : said->levels) {
      if (const auto number = read_number(level, '.')) values.push_back(*number);
    }
    std::ranges::sort(values);
    if (!std::ranges::all_of(said->levels, keeps_text_as_float) ||
        std::ranges::adjacent_find(values) != values.end())
      return "change the texts of its classes";
  }
  return nullptr;
}

/// Reader 2 lets each site judge a column alone.
const char* fault_between_sites(const column_claims& claims, const schema_column& column,
                                std::size_t sites) {
  if (claims.all().size() < sites) return nullptr;
  if (column.name.find('=') != std::string::npos || column.name.ends_with(" missing"))
    return "take its name for that of a category";
  const auto count = [&](auto holds) {
    return static_cast<std::size_t>(
        std::ranges::count_if(claims.all(), [&](const auto& said) { return holds(*said.column); }));
  };
  if (column.type == column_type::number) {
    const auto constant = count([](const column_profile& own) { return own.distinct == 1; });
    return 2 * constant >= sites && column.factor != 1 && constant < sites
               ? "scale it by the sites at which it is constant"
               : nullptr;
  }
  if (column.type != column_type::category) return nullptr;
  const auto numeric = count([](const column_profile& own) {
    return own.type == column_type::number && own.is(column_profile::has_values) &&
           !own.is(column_profile::is_code) &&
           !(own.is(column_profile::is_binary) && own.distinct > 1);
  });
  const auto typed_alike = count([](const column_profile& own) {
    return own.type == column_type::number && own.unit.empty();
  });
  if (numeric > 0 && typed_alike < sites) return "give it different types at the sites";
  const auto dropping = count([](const column_profile& own) {
    return own.is(column_profile::hardly_repeats) && !own.is(column_profile::is_chosen);
  });
  if (2 * dropping >= sites) return "let small sites remove it for all";
  const auto silent = count([](const column_profile& own) {
    return own.is(column_profile::has_values) && own.levels.empty();
  });
  return silent > dropping ? "give it different types at the sites" : nullptr;
}

}  // namespace

bool needs_typed_reader(const starling::dataset::csv& options) {
  const bool has_its_keys = !options.group.empty() || options.validation_fraction > 0 ||
                            options.detect_regression || options.in_memory;
  return options.reader == reader_version::v3 ||
         (options.reader == reader_version::unspecified && has_its_keys);
}

bool may_change_reader(const starling::dataset::csv& options) {
  return options.reader == reader_version::unspecified && !options.verbatim &&
         !needs_typed_reader(options);
}

std::optional<std::string> why_typed_reader(std::span<const site_profile> sites,
                                            const typed_schema& schema) {
  const auto claims = claims_by_column(sites, 0);
  for (std::size_t i = 0; i < claims.size(); ++i) {
    const auto& column = schema.columns.at(i);
    const char* fault = nullptr;
    if (column.use == column_use::label) fault = fault_of_label(claims[i], column);
    if (column.use == column_use::group) fault = "train and test on rows with the same value in it";
    if (column.use == column_use::input && sites.size() > 1)
      fault = fault_between_sites(claims[i], column, sites.size());
    if (fault != nullptr) {
      return "read with data.reader 3 because of " + quoted_cell(column.name) +
             ": reader 2 would " + fault;
    }
  }
  return std::nullopt;
}

}  // namespace starling::optimizers

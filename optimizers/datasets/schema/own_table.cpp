#include "optimizers/datasets/schema/own_table.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <memory>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/split.hpp"
#include "optimizers/datasets/schema/fit_table.hpp"
#include "optimizers/datasets/schema/schema_bytes.hpp"
#include "optimizers/datasets/schema/unit_check.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/csv.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

/// The number of rows above the one that adds them up.
std::size_t rows_before_total(const fitted_table& table, bool ends_in_total) {
  std::size_t end = table.examples.size();
  if (ends_in_total) {
    while (end > 1 && std::ranges::binary_search(table.empty_rows, end - 1)) --end;
    --end;
  }
  return end;
}

/// Rows of nothing but separators do not count.
std::size_t count_unlabelled(const fitted_table& table, bool ends_in_total) {
  std::size_t count = 0;
  for (std::size_t i = rows_before_total(table, ends_in_total); i-- > 0;) {
    if (std::isnan(table.examples.targets[i]) && !std::ranges::binary_search(table.empty_rows, i))
      ++count;
  }
  return count;
}

/// Those that can be learned from.
std::vector<std::uint32_t> labelled(const fitted_table& table, bool ends_in_total) {
  const auto& examples = table.examples;
  const auto end = rows_before_total(table, ends_in_total);
  std::vector<std::uint32_t> rows;
  for (std::size_t i = 0; i < end; ++i) {
    if (!std::isnan(examples.targets[i])) rows.push_back(static_cast<std::uint32_t>(i));
  }
  return rows;
}

data_error without_known_rows(const own_table& table, const fitted_table& fitted) {
  return {.file = table.options.path.string(),
          .expected = "rows with a label that the sites have agreed on",
          .found = fitted.remarks.empty() ? "none" : "none: " + fitted.remarks.back(),
          .unit = data_error::place::line,
          .why = {run_cause::tables_differ}};
}

void append(const dataset& from, const std::vector<std::uint32_t>& rows, dataset& to) {
  for (const auto row : rows) {
    const auto input = from.input(row);
    to.inputs.insert(to.inputs.end(), input.begin(), input.end());
    to.targets.push_back(from.targets[row]);
  }
}

}  // namespace

result<own_table, data_error> read_own_table(std::string name,
                                             const starling::dataset::csv& options,
                                             std::uint64_t seed, const shared_names& shared) {
  own_table out;
  out.options = options;
  out.seed = seed;
  auto bytes = read_table_bytes(options.path, options.reader);
  if (!bytes) return failure{bytes.error()};
  // The bytes are kept for a second reading, after the sites have agreed.
  if (auto wrong = memory_error(options.path.string(), bytes->size())) return failure{*wrong};
  auto own = read_site_table(*bytes, options, out.seed);
  if (!own) return failure{own.error()};
  out.bytes = *std::move(bytes);
  out.told = schema_to_tell(own->examples, std::move(name), options.smallest_cell, shared);
  out.remarks = std::move(own->examples.remarks);
  out.causes = std::move(own->examples.causes);
  std::erase_if(out.causes,
                [](const auto& one) { return one.second.cause == run_cause::rows_left_out; });
  out.ends_in_total = own->ends_in_total && !options.verbatim;
  auto summary = out.told.schema.summary.value_or(site_summary{});
  // Where all scales are given, no member tells a number of its own.
  if (options.scale == starling::dataset::scaling::given) {
    for (auto& remark : compare_units_with_given(out.told, options.given)) {
      out.remarks.push_back(std::move(remark));
    }
    out.told.schema.scaling.missing.clear();
    summary = {.class_counts = std::move(summary.class_counts)};
  }
  // A constant's word is a category too, and all rows have it.
  summary.constants = std::move(own->constants);
  if (own->examples.train->size() < options.smallest_cell) {
    const naming_rule naming(options.smallest_cell, shared);
    std::erase_if(summary.constants, [&](const auto& one) { return !naming.is_shared(one); });
  }
  std::erase_if(summary.constants, [](const auto& one) { return !can_be_told(one); });
  summary.reader = or_latest(options.reader);
  summary.label_is_guessed = own->label_is_guessed;
  out.told.schema.summary = std::move(summary);
  if (options.verbatim) out.told.schema.summary.reset();
  return out;
}

result<data_split, data_error> fit_own_tables(std::vector<own_table> tables, joint_schema joint) {
  data_split out;
  auto& schema = joint.schema;
  if (schema.classes.empty() && !tables.empty() && !tables.front().options.regression) {
    return failure{
        data_error{.expected = "at least two different labels in column '" + schema.label +
                               "' of all sites together, each in three training rows of a site",
                   .found = "none"}};
  }
  auto train = std::make_shared<dataset>();
  auto test = std::make_shared<dataset>();
  for (const auto& table : tables) {
    out.remarks.insert(out.remarks.end(), table.remarks.begin(), table.remarks.end());
    joint.causes.insert(table.causes.begin(), table.causes.end());
  }
  for (auto& table : tables) {
    const auto own = fit_table_by_names(std::move(table.bytes), schema, table.options);
    if (!own) return failure{own.error()};
    const auto rows = labelled(*own, table.ends_in_total);
    if (rows.empty()) return failure{without_known_rows(table, *own)};
    const auto numbers = train->inputs.size() + test->inputs.size() + own->examples.inputs.size();
    if (auto wrong = memory_error(table.options.path.string(), 2 * numbers * sizeof(float))) {
      return failure{*wrong};
    }
    auto order = draw_split(rows.size(), table.options.test_fraction, table.seed);
    if (!order) return failure{order.error()};
    for (auto* half : {&order->train, &order->test}) {
      for (auto& row : *half) row = rows[row];
    }
    append(own->examples, order->train, *train);
    append(own->examples, order->test, *test);
    out.cell_units.insert(own->cell_units.begin(), own->cell_units.end());
    schema.cell_units = out.cell_units;  // the next site must have the same
    out.members.push_back({table.told.name, order->train.size(), order->test.size()});
    for (const auto& one : own->remarks) {
      const bool is_new = std::ranges::find(table.remarks, one) == table.remarks.end();
      if (is_new) out.remarks.push_back(table.told.name + ": " + one);
    }
    if (const auto count = count_unlabelled(*own, table.ends_in_total); count > 0) {
      out.remarks.push_back(attributed(
          joint.causes, {run_cause::rows_left_out, schema.label},
          table.told.name + ": rows left out for lack of a known label: " + std::to_string(count)));
    }
  }
  for (auto* half : {train.get(), test.get()}) {
    half->name = tables.size() == 1 ? "table of " + tables.front().told.name
                                    : "tables of " + std::to_string(tables.size()) + " members";
    half->features = schema.inputs.size();
    if (!tables.empty()) half->shape = tables.front().options.shape;
    if (!tables.empty()) half->reader = tables.front().options.reader;
    half->classes = schema.classes.size();
    half->class_names = schema.classes;
    half->feature_names = schema.inputs;
    half->target_name = schema.label;
  }
  out.train = std::move(train);
  out.test = std::move(test);
  out.scaling = std::move(schema.scaling);
  out.target = schema.target;
  out.class_counts = std::move(joint.class_counts);
  out.causes = std::move(joint.causes);
  out.remarks.insert(out.remarks.end(), joint.remarks.begin(), joint.remarks.end());
  return out;
}

}  // namespace starling::optimizers

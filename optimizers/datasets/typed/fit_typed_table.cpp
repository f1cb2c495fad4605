#include <algorithm>
#include <limits>
#include <utility>

#include "optimizers/core/data/table_schema.hpp"
#include "optimizers/datasets/schema/fit_table.hpp"
#include "optimizers/datasets/typed/table_encoder.hpp"

namespace starling::optimizers {

namespace {

bool has_named_inputs(const typed_schema& schema) {
  return std::ranges::any_of(schema.columns, [](const auto& column) {
    return column.use == column_use::input &&
           column.name.find_first_not_of("0123456789") != std::string::npos;
  });
}

column_choice factors_in(const typed_table& table) {
  column_choice choice{std::vector<column_choice::column>(table.names().size()), std::nullopt};
  const column_index index(table.names());
  for (const auto& said : table.options().columns) {
    if (const auto position = index.find(said.name)) choice.columns[*position].factor = said.factor;
  }
  return choice;
}

/// An example for each row of the cohort, also for those that are no data.
void write_every_row(const typed_table& table, const table_encoder& encoder, fitted_table& out) {
  const auto& all = table.source().all.rows;
  auto& examples = out.examples;
  const bool knows_places = !encoder.label().empty() && encoder.absent_group().empty();
  const auto hashes = knows_places ? encoder.row_hashes() : std::vector<std::uint64_t>();
  examples.inputs.resize((all.count - all.excluded.size()) * examples.features);
  for (std::size_t source_row = 0, next = 0; source_row < all.count; ++source_row) {
    if (std::ranges::binary_search(all.excluded, source_row)) continue;
    const bool is_data = next < table.rows().size() && table.rows()[next] == source_row;
    const auto row = is_data ? std::optional(next++) : std::nullopt;
    const auto example = examples.size();
    encoder.write_inputs(
        row, std::span(examples.inputs).subspan(example * examples.features, examples.features));
    examples.targets.push_back(row ? encoder.target(*row)
                                   : std::numeric_limits<float>::quiet_NaN());
    if (!row || encoder.is_empty(*row)) out.empty_rows.push_back(example);
    if (row && knows_places && encoder.place_of(*row, hashes[*row]) == row_place::test)
      out.test_rows.push_back(example);
  }
}

messages::result<fitted_table, data_error> fit_as_written(std::string bytes,
                                                          const table_schema& schema,
                                                          const starling::dataset::csv& options) {
  auto table = typed_table::open(options, std::move(bytes));
  if (!table) return messages::failure{table.error()};
  const auto encoder = table_encoder::of(*table, *schema.typed, schema.label, factors_in(*table));
  if (!encoder) return messages::failure{encoder.error()};
  fitted_table out{.examples = {.name = options.path.stem().string(),
                                .features = schema.typed->inputs(),
                                .classes = schema.classes.size(),
                                .inputs = {},
                                .targets = {},
                                .class_names = schema.classes,
                                .feature_names = schema.inputs},
                   .label = encoder->label(),
                   .remarks = encoder->remarks()};
  if (auto wrong = table->size_error(table->source().all.rows.count, out.examples.features))
    return messages::failure{*std::move(wrong)};
  write_every_row(*table, *encoder, out);
  const auto& remarks = table->source().remarks;
  const auto& on_rows = table->source().all.rows.remarks;  // these rows are not left out here
  std::ranges::copy_if(remarks, std::back_inserter(out.remarks),
                       [&](const auto& one) { return std::ranges::count(on_rows, one) == 0; });
  return out;
}

}  // namespace

messages::result<fitted_table, data_error> fit_table(std::string bytes, const table_schema& schema,
                                                     const starling::dataset::csv& options) {
  if (!schema.typed) return fit_table_by_names(std::move(bytes), schema, options);
  if (!has_named_inputs(*schema.typed)) return fit_as_written(std::move(bytes), schema, options);
  using first_row = starling::dataset::csv::first_row;
  auto named = options;
  if (named.header == first_row::found_out) named.header = first_row::names;
  // Where a few rows do not show what separates them, the names do.
  constexpr std::size_t few_bytes = std::size_t{1} << 20U;
  if (named.separator != '\0' || bytes.size() > few_bytes)
    return fit_as_written(std::move(bytes), schema, named);
  auto first = fit_as_written(bytes, schema, named);
  for (const char separator : {',', ';', '\t', '|', ' '}) {
    if (first) break;
    named.separator = separator;
    if (auto other = fit_as_written(bytes, schema, named)) return other;
  }
  return first;
}

}  // namespace starling::optimizers

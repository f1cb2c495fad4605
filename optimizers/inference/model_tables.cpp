#include "optimizers/inference/model_tables.hpp"

#include <algorithm>
#include <optional>
#include <span>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "messages/text/number_format.hpp"
#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/datasets/formats/json_lines.hpp"
#include "optimizers/datasets/formats/xlsx.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/csv.hpp"
#include "optimizers/datasets/text/sentences.hpp"
#include "optimizers/inference/inputs/model_reader.hpp"
#include "optimizers/inference/inputs/site_table.hpp"
#include "optimizers/inference/model/site_mappings.hpp"

namespace starling::optimizers {

namespace {

using messages::failure;
using messages::result;

/// What the bytes are instead of a table; null where they may be one.
const char* other_than_table(std::string_view bytes) {
  if (bytes.starts_with("\x93NUMPY")) return "an array, which has to be a file";
  if (bytes.starts_with("\x1f\x8b")) return "gzip, which has to be a file";
  if (bytes.starts_with("PK\x03\x04") && !is_workbook(bytes)) return "a ZIP archive";
  return nullptr;
}

/// `given`, with the settings of `training` where it has none; nothing where that adds none.
std::optional<starling::dataset::csv> with_training_format(starling::dataset::csv given,
                                                           const starling::dataset::csv& training) {
  bool added = false;
  const auto take = [&added]<class Value>(Value& setting, const Value& before) {
    if (setting != Value() || before == Value()) return;
    setting = before;
    added = true;
  };
  take(given.separator, training.separator);
  take(given.decimal, training.decimal);
  take(given.header, training.header);
  take(given.encoding, training.encoding);
  take(given.sheet, training.sheet);
  return added ? std::optional(std::move(given)) : std::nullopt;
}

result<model_examples, data_error> read_sentence_rows(std::string bytes, const trained_model& model,
                                                      const examples_source& from) {
  starling::dataset::sentences how{.path = from.file,
                                   .label = from.label.empty() ? model.schema.label : from.label,
                                   .length = model.network->features(),
                                   .separator = from.written.separator,
                                   .encoding = from.written.encoding,
                                   .sheet = from.written.sheet,
                                   .reader = from.written.reader};
  if (from.written.header == starling::dataset::csv::first_row::data)
    how.header = from.written.header;
  auto read = read_sentences(std::move(bytes), how, true);
  if (!read) return failure{read.error()};
  model_examples out;
  out.label = read->target_name;
  out.examples = *std::move(read);
  return out;
}

result<model_examples, data_error> read_number_rows(std::string bytes, const trained_model& model,
                                                    const examples_source& from,
                                                    column_factors factors,
                                                    const std::vector<held_out_split>& splits) {
  auto schema = model.schema;
  if (!from.label.empty()) schema.label = from.label;
  auto units = model.units;
  // The truth has its unit under any name.
  const auto rename_label = [&](column_factors& of) {
    if (const auto factor = of.extract(model.schema.label)) of[schema.label] = factor.mapped();
  };
  rename_label(factors);
  rename_label(units.common);
  for (auto& site : units.sites) rename_label(site.second);
  const bool units_named = !from.site.empty() || !from.written.columns.empty();
  auto read = units_named
                  ? fit_table_with_factors(std::move(bytes), schema, from.written, factors)
                  : fit_table_of_any_site(std::move(bytes), {schema, units, model.range, splits},
                                          from.written);
  if (!read) return failure{read.error()};
  model_examples out{
      std::move(read->examples), std::move(read->label), {}, std::move(read->remarks)};
  if (!read->test_rows.empty()) out.held_out = {"", std::move(read->test_rows), true};
  if (const auto& empty = read->empty_rows; !empty.empty()) {
    out.warnings.push_back(messages::grouped(empty.size()) +
                           (empty.size() == 1 ? " row has no input at all, row "
                                              : " rows have no input at all, first row ") +
                           messages::grouped(empty.front() + 1) +
                           ": the answer there rests on filled-in values alone");
  }
  return out;
}

result<model_examples, data_error> read_model_rows(std::string bytes, const trained_model& model,
                                                   examples_source source,
                                                   const column_factors& factors,
                                                   const std::vector<held_out_split>& splits) {
  const auto read_once = [&](std::string text) {
    if (model.reads_sentences) return read_sentence_rows(std::move(text), model, source);
    auto unlabelled = source;  // new rows need not have the sources of a derived label
    if (std::erase_if(unlabelled.written.derive,
                      [&](const auto& one) { return one.name == model.schema.label; }) > 0) {
      if (auto rows = read_number_rows(text, model, source, factors, splits)) return rows;
    }
    return read_number_rows(std::move(text), model, unlabelled, factors, splits);
  };
  // New rows may lack the label, and other variables that the model does not read.
  const auto read = [&](std::string text) {
    auto& declared = source.written.variables;
    while (!declared.empty()) {
      auto rows = read_once(text);
      if (rows || std::erase_if(declared, [&](const auto& one) {
                    return rows.error().why == attribution{run_cause::missing_column, one.name};
                  }) == 0)
        return rows;
    }
    return read_once(std::move(text));
  };
  const auto as_in_training = with_training_format(source.written, model.table_format);
  if (!as_in_training) return read(std::move(bytes));
  auto first = read(bytes);
  if (first) return first;
  source.written = *as_in_training;
  auto second = read(std::move(bytes));
  if (!second) return first;
  second->remarks.emplace_back("read with the table settings of training, such as data.decimal");
  return second;
}

/// Reads the table by both readers, for a model that records none. `bytes`: for reader 2.
result<model_examples, data_error> read_by_fitting_reader(
    std::string bytes, const trained_model& model, const examples_source& source,
    const column_factors& factors, const std::vector<held_out_split>& splits) {
  auto earlier = source;
  earlier.written.reader = reader_version::v1;
  auto v1_bytes = are_converted_rows(bytes) && !source.table
                      ? read_table_bytes(source.file, reader_version::v1)
                      : result<std::string, data_error>(bytes);
  if (!v1_bytes) return failure{v1_bytes.error()};
  auto v1 = read_model_rows(*std::move(v1_bytes), model, earlier, factors, splits);
  auto v2 = read_model_rows(std::move(bytes), model, source, factors, splits);
  const auto found = find_model_reader(model.schema, model.range, v1 ? &v1->examples : nullptr,
                                       v2 ? &v2->examples : nullptr, splits);
  if (found.is_ambiguous) {
    return failure{data_error{.file = source.written.path.string(),
                              .expected = "a choice of data.reader",
                              .found = "none: " + unknown_reader_error("the model", found.column),
                              .unit = data_error::place::line,
                              .why = unknown_reader_cause()}};
  }
  if (found.version == reader_version::unspecified) return v2;
  auto rows = found.version == reader_version::v1 ? *std::move(v1) : *std::move(v2);
  rows.reader = found.version;
  rows.remarks.push_back(inferred_reader_remark(found.version, found.column));
  return rows;
}

/// Whether the table has other columns than a mapping, or the lack of one, expects.
bool is_other_layout(const data_error& error) {
  return error.why.cause == run_cause::missing_column ||
         error.why == attribution{run_cause::bad_setting, "data.mapping"};
}

bool are_same_examples(const dataset& a, const dataset& b) {
  const auto same = [](const std::vector<float>& x, const std::vector<float>& y) {
    return std::ranges::equal(std::as_bytes(std::span(x)), std::as_bytes(std::span(y)));
  };
  return same(a.inputs, b.inputs) && same(a.targets, b.targets);
}

/// Reads the table with each mapping that may be its own, and asks for the site if that matters.
/// `read`: takes a mapping, or null.
template <class Read>
result<model_examples, data_error> read_with_stored_mapping(const trained_model& model,
                                                            const examples_source& source,
                                                            const Read& read) {
  const auto mappings = possible_mappings(model, source.site);
  std::optional<result<model_examples, data_error>> fitting;
  std::optional<data_error> misfit;
  for (const auto& mapping : mappings) {
    auto rows = read(mapping);
    if (!rows && is_other_layout(rows.error())) {
      misfit = rows.error();
    } else if (!fitting) {
      fitting.emplace(std::move(rows));
    } else if (rows && *fitting ? !are_same_examples(rows->examples, (*fitting)->examples)
                                : rows || *fitting) {
      return failure{
          data_error{.file = source.written.path.string(),
                     .expected = "the name of the table's site, as in --site NAME (accepted: " +
                                 mapping_choices(model) + ")",
                     .found = "none, and the sites' mappings read it differently",
                     .unit = data_error::place::line,
                     .why = {run_cause::bad_setting, "data.mapping"}}};
    }
  }
  if (fitting) return *std::move(fitting);
  auto unmapped = read(nullptr);
  if (!unmapped && misfit) return failure{*misfit};
  if (unmapped) {
    unmapped->remarks.emplace_back(
        "the table has the model's own column names, so the run's mapping is not applied");
  }
  return unmapped;
}

}  // namespace

bool is_workbook_file(const std::string& name) {
  if (name.ends_with(".npz")) return false;  // these may be large
  const auto bytes = read_table_bytes(name);
  return bytes && is_workbook(*bytes);
}

result<model_examples, data_error> read_model_table(const trained_model& model,
                                                    const examples_source& from,
                                                    const column_factors& factors,
                                                    const std::vector<held_out_split>& splits) {
  auto source = from;
  source.written.path = from.file == "-" ? "standard input" : from.file;
  source.written.derive = model.table_format.derive;
  source.written.variables = model.table_format.variables;
  const auto recorded = model.table_format.reader;
  if (recorded != reader_version::unspecified) source.written.reader = recorded;
  const auto reject = [&](const std::string& expected, const std::string& found) {
    return failure{data_error{.file = source.written.path.string(),
                              .expected = expected,
                              .found = found,
                              .unit = data_error::place::line}};
  };
  auto bytes = from.table ? result<std::string, data_error>(std::string(*from.table))
                          : read_table_bytes(from.file, source.written.reader);
  if (!bytes) return reject(bytes.error().expected, bytes.error().found);
  if (const char* other = other_than_table(*bytes)) return reject("a table", other);
  // Both readers give a model the same inputs from JSON, which is what a server receives.
  if (source.written.reader == reader_version::unspecified && !looks_like_json(*bytes))
    return read_by_fitting_reader(*std::move(bytes), model, source, factors, splits);
  const auto read_with = [&](const site_mappings::mapped_type& mapping) {
    auto mapped = source;
    mapped.written.stored_mapping = mapping;
    return read_model_rows(*bytes, model, std::move(mapped), factors, splits);
  };
  auto rows = model.mappings.empty() || !mapping_file_of(source.written).empty()
                  ? read_model_rows(*std::move(bytes), model, source, factors, splits)
                  : read_with_stored_mapping(model, source, read_with);
  if (!rows) return rows;
  rows->reader = source.written.reader;
  if (auto text = ignored_reader_warning(recorded, from.written.reader); !text.empty())
    rows->warnings.push_back(std::move(text));
  return rows;
}

}  // namespace starling::optimizers

#include "optimizers/core/data/typed_schema.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <span>
#include <stdexcept>

#include "messages/assertion.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::optimizers {

namespace {

using schema_json = nlohmann::ordered_json;

constexpr std::array<std::string_view, 3> column_type_names{"number", "category", "date"};
constexpr std::array<std::string_view, 11> column_use_names{
    "input",      "label",       "group",       "not_chosen", "empty",    "constant",
    "identifier", "row_counter", "rare_values", "label_copy", "few_sites"};

template <class Enum, std::size_t Size>
std::optional<Enum> enumerator_named(const std::array<std::string_view, Size>& names,
                                     std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin());
}

void require_of_schema(bool holds, const char* otherwise) {
  if (!holds) throw std::invalid_argument(otherwise);
}

schema_json column_json(const schema_column& column) {
  schema_json out{
      {"name", column.name}, {"type", name_of(column.type)}, {"use", name_of(column.use)}};
  if (!column.unit.empty()) out["unit"] = column.unit;
  if (column.offset != 0) out["offset"] = column.offset;
  if (column.factor != 1) out["factor"] = column.factor;
  if (column.fill != column.offset) out["fill"] = column.fill;
  if (!column.levels.empty()) out["levels"] = column.levels;
  if (column.pools_others) out["pools_others"] = true;
  if (column.marks_missing) out["marks_missing"] = true;
  if (column.may_be_absent) out["may_be_absent"] = true;
  if (column.order != date_order::unknown) out["day_first"] = column.order == date_order::day_first;
  return out;
}

schema_column column_in(const nlohmann::json& entry) {
  schema_column out{entry.at("name").get<std::string>()};
  const auto type = column_type_named(entry.at("type").get<std::string>());
  const auto use = column_use_named(entry.at("use").get<std::string>());
  require_of_schema(type && use, "a column has an unknown type or use");
  out.type = *type;
  out.use = *use;
  out.unit = entry.value("unit", "");
  out.offset = entry.value("offset", 0.0);
  out.factor = entry.value("factor", 1.0);
  out.fill = entry.value("fill", out.offset);
  out.levels = entry.value("levels", out.levels);
  out.pools_others = entry.value("pools_others", false);
  out.marks_missing = entry.value("marks_missing", false);
  out.may_be_absent = entry.value("may_be_absent", false);
  if (entry.contains("day_first"))
    out.order = entry.at("day_first").get<bool>() ? date_order::day_first : date_order::month_first;
  constexpr double most = std::numeric_limits<float>::max();
  require_of_schema(std::abs(out.offset) <= most && std::abs(out.fill) <= most &&
                        out.factor <= most && static_cast<float>(out.factor) > 0,
                    "a column has an impossible scale");
  require_of_schema(out.levels.size() <= classes_max, "a column has too many levels");
  return out;
}

split_rule split_rule_in(const nlohmann::json& entry) {
  split_rule out{0, entry.at("test_fraction").get<double>(),
                 entry.at("validation_fraction").get<double>(),
                 entry.at("counts_copies").get<bool>()};
  const auto key = entry.at("key").get<std::string>();
  const auto [end, error] = std::from_chars(key.data(), key.data() + key.size(), out.key);
  require_of_schema(error == std::errc() && end == key.data() + key.size() &&
                        out.test_fraction >= 0 && out.validation_fraction >= 0 &&
                        out.test_fraction + out.validation_fraction < 1,
                    "its split is impossible");
  return out;
}

}  // namespace

std::size_t schema_column::width() const {
  if (use != column_use::input) return 0;
  const std::size_t others = pools_others ? 1 : 0;
  return (type == column_type::category ? levels.size() + others : 1) + (marks_missing ? 1 : 0);
}

const schema_column& typed_schema::label() const {
  const auto found = std::ranges::find(columns, column_use::label, &schema_column::use);
  STARLING_ASSERT(found != columns.end(), "a schema has a label");
  return *found;
}

std::size_t typed_schema::inputs() const {
  std::size_t count = 0;
  for (const auto& column : columns) count += column.width();
  return count;
}

std::string_view name_of(column_type type) {
  return column_type_names.at(static_cast<std::size_t>(type));
}

std::string_view name_of(column_use use) {
  return column_use_names.at(static_cast<std::size_t>(use));
}

std::optional<column_type> column_type_named(std::string_view name) {
  return enumerator_named<column_type>(column_type_names, name);
}

std::optional<column_use> column_use_named(std::string_view name) {
  return enumerator_named<column_use>(column_use_names, name);
}

table_schema inputs_of_schema(const typed_schema& schema) {
  table_schema out;
  const auto add = [&out](std::string name, double offset = 0, double factor = 1,
                          double fill = std::numeric_limits<double>::quiet_NaN()) {
    out.inputs.push_back(std::move(name));
    out.scaling.offset.push_back(static_cast<float>(offset));
    out.scaling.factor.push_back(static_cast<float>(factor));
    out.scaling.missing.push_back(static_cast<float>(fill));
  };
  for (const auto& column : schema.columns) {
    if (!column.unit.empty()) out.cell_units[column.name] = column.unit;
    if (column.use != column_use::input) continue;
    if (column.type == column_type::category) {
      for (const auto& level : column.levels) add(column.name + '=' + level);
      if (column.pools_others) add(column.name + "=(other)");
    } else {
      add(column.name, column.offset, column.factor, column.fill);
    }
    if (column.marks_missing) add(column.name + " missing");
  }
  const auto& label = schema.label();
  out.label = label.name;
  out.classes = label.levels;
  out.target = {static_cast<float>(label.offset), static_cast<float>(label.factor)};
  return out;
}

std::string to_json(const typed_schema& schema) {
  auto columns = schema_json::array();
  for (const auto& column : schema.columns) columns.push_back(column_json(column));
  const schema_json all{{"version", 1},
                        {"rows", schema.rows},
                        {"where", schema.where},
                        {"split",
                         {{"key", std::to_string(schema.split.key)},
                          {"test_fraction", schema.split.test_fraction},
                          {"validation_fraction", schema.split.validation_fraction},
                          {"counts_copies", schema.split.counts_copies}}},
                        {"columns", std::move(columns)}};
  return all.dump(-1, ' ', true, schema_json::error_handler_t::replace);
}

messages::result<typed_schema, std::string> typed_schema_from_json(std::string_view text) try {
  const auto all = nlohmann::json::parse(text, [](int depth, auto, auto&) {
    require_of_schema(depth < 8, "it is nested too deeply");
    return true;
  });
  require_of_schema(all.at("version") == 1, "it is from a later release of Starling");
  typed_schema out{{},
                   all.at("where").get<std::string>(),
                   split_rule_in(all.at("split")),
                   all.at("rows").get<std::uint64_t>()};
  require_of_schema(all.at("columns").size() <= table_columns_max, "it has too many columns");
  for (const auto& entry : all.at("columns")) out.columns.push_back(column_in(entry));
  const auto count = [&out](column_use use) {
    return std::ranges::count(out.columns, use, &schema_column::use);
  };
  require_of_schema(
      count(column_use::label) == 1 && count(column_use::group) <= 1 && out.inputs() > 0,
      "it needs inputs, one label, and at most one group");
  const auto& label = out.label();
  require_of_schema((label.type == column_type::category) != label.levels.empty(),
                    "only a label of categories has classes");
  return out;
} catch (const nlohmann::json::exception&) {
  return messages::failure{std::string("the table's schema is damaged")};
} catch (const std::invalid_argument& error) {
  return messages::failure{std::string("the table's schema is rejected: ") + error.what()};
}

std::string schema_hash(std::string_view json) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(json)));
  return hash.hex();
}

}  // namespace starling::optimizers

#include "optimizers/programs/recorder/table.hpp"

#include "optimizers/programs/recorder/graph.hpp"

namespace starling::programs {
namespace {

value record_table_call(const table_slot& table, const char* operation, tensor_type result,
                        attribute_map attributes, source_line line) {
  const slot_call call{.kind = role::data,
                       .slot = table.slot(),
                       .place = table.place(),
                       .operation = operation,
                       .results = {std::move(result)},
                       .attributes = std::move(attributes)};
  return table.owner().call(call, line).front();
}

attribute_map column_attributes(const std::string& name, table_slot::missing rows) {
  attribute_map attributes{{"columns", texts_attribute({name})}};
  if (rows == table_slot::missing::keep) attributes["keep_missing"] = integer_attribute(1);
  return attributes;
}

}  // namespace

table_slot::table_slot(graph& owner, std::string slot, std::string place)
    : owner_(&owner), slot_(std::move(slot)), place_(std::move(place)) {}

value table_slot::column(const std::string& name, missing rows, source_line line) const {
  return record_table_call(*this, "Column", {element::float64, {rows_axis}},
                           column_attributes(name, rows), line);
}

value table_slot::category(const std::string& name, const std::vector<std::string>& levels,
                           missing rows, source_line line) const {
  auto attributes = column_attributes(name, rows);
  attributes["levels"] = texts_attribute(levels);
  return record_table_call(*this, "Category", {element::int64, {rows_axis}}, std::move(attributes),
                           line);
}

value table_slot::design(const std::vector<std::string>& columns, source_line line) const {
  attribute_map attributes;
  if (!columns.empty()) attributes["columns"] = texts_attribute(columns);
  const auto width = static_cast<std::int64_t>(columns.size()) + 1;
  return record_table_call(*this, "Design", {element::float64, {rows_axis, width}},
                           std::move(attributes), line);
}

value table_slot::matrix(const std::vector<std::string>& columns, source_line line) const {
  const auto width = static_cast<std::int64_t>(columns.size());
  return record_table_call(
      *this, "Design", {element::float64, {rows_axis, width}},
      {{"columns", texts_attribute(columns)}, {"intercept", integer_attribute(0)}}, line);
}

value table_slot::ones(source_line line) const {
  const values inputs{design({}, line), owner_->integers({1}, line)};
  return owner_->record("", "Squeeze", inputs, {}, 1, line).front();
}

}  // namespace starling::programs

#include "deploy/server/federation/plan/model_review.hpp"

#include <algorithm>
#include <optional>

#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/typed_schema.hpp"

namespace starling::deploy::federation {

namespace {

using optimizers::column_use;

std::optional<optimizers::typed_schema> typed_schema_in(const submitted_notes& notes) {
  const auto stored = notes.find(optimizers::schema_key);
  if (stored == notes.end()) return std::nullopt;
  auto schema = optimizers::typed_schema_from_json(stored->second);
  if (!schema) throw std::invalid_argument("the submitted model: " + schema.error());
  return *std::move(schema);
}

/// Whether the names of its inputs say all of how a row is read.
bool is_read_by_names(const optimizers::schema_column& column) {
  return column.use != column_use::input ||
         (column.type != optimizers::column_type::date && !column.pools_others &&
          column.name.find('=') == std::string::npos);
}

}  // namespace

names columns_of_model(const submitted_notes& notes) {
  names columns;
  if (const auto schema = typed_schema_in(notes)) {
    for (const auto& one : schema->columns) {
      if (one.use == column_use::input || one.use == column_use::label ||
          one.use == column_use::group)
        columns.push_back(one.name);
    }
    return columns;
  }
  if (notes.contains("target")) columns.push_back(notes.at("target"));
  if (!notes.contains("inputs")) return columns;
  for (const auto& input : json::parse(notes.at("inputs"), nullptr, false)) {
    if (!input.is_string()) continue;
    const auto& name = input.get_ref<const std::string&>();
    auto column = name.substr(0, name.find('='));
    if (columns.empty() || columns.back() != column) columns.push_back(std::move(column));
  }
  return columns;
}

names inputs_of_model(const submitted_notes& notes) {
  const auto schema = typed_schema_in(notes);
  if (!schema) return columns_of_model(notes);
  names columns;
  for (const auto& one : schema->columns) {
    if (one.use == column_use::input || one.use == column_use::label) columns.push_back(one.name);
  }
  return columns;
}

void review_schema(const run_plan& plan, const submitted_notes& notes, const site_dataset& data) {
  const auto schema = typed_schema_in(notes);
  if (!schema) return;
  for (const auto& column : columns_of_model(notes)) {
    require(data.columns.empty() || std::ranges::count(data.columns, column) > 0,
            "the model's column '" + messages::printable(column) +
                "' may not be used (accepted: " + messages::listed(data.columns) + ')');
  }
  if (plan.kind == run_kind::evaluation) {
    require(!options_of(plan).privacy.enabled() ||
                std::ranges::all_of(schema->columns, is_read_by_names),
            "with noise, each row is read by itself, so a model can have no dates, no input for "
            "other categories, and no = in a column's name");
    return;
  }
  // The host would take the model's cohort, which the steward has not seen.
  require(schema->where.empty() || !cohort_of(plan).empty(),
          "the starting model was trained where " +
              messages::printable(schema->where.substr(0, 200)) +
              ", and the plan names no cohort; add --where");
}

}  // namespace starling::deploy::federation

#include "deploy/server/federation/plan/table_review.hpp"

#include <algorithm>

#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/datasets/table/column_choice.hpp"

namespace starling::deploy::federation {

namespace {

std::string shown_columns(names all) {
  constexpr std::size_t shown_max = 100;
  const auto count = all.size();
  all.resize(std::min(count, shown_max));
  for (auto& name : all) name = messages::printable(name.substr(0, 100));
  return messages::listed(all) +
         (count > shown_max ? ", and " + std::to_string(count - shown_max) + " more" : "");
}

names without_dropped(names all, const plan_columns& columns, const table_facts& table) {
  for (const auto& name : columns.dropped) {
    if (const auto at = optimizers::find_column(table.columns, name))
      std::erase(all, table.columns[*at]);
  }
  return all;
}

std::string every_column_text(const plan_columns& columns, const table_facts& table) {
  const auto identifying = table.identifying_names();
  if (columns.is_code)
    return "The code can read EVERY column: " + shown_columns(table.columns) + ".\n" +
           (identifying.empty()
                ? ""
                : "WARNING: these may identify people: " + shown_columns(identifying) + ".\n");
  const bool spares = columns.drops_identifiers && !identifying.empty();
  auto read = without_dropped(table.columns, columns, table);
  std::erase_if(read,
                [&](const auto& one) { return spares && std::ranges::contains(identifying, one); });
  return std::string("It reads EVERY column") +
         (columns.dropped.empty() ? "" : " that the plan does not drop") + ": " +
         shown_columns(read) + ".\n" +
         (spares ? "It leaves out those that may identify people: " + shown_columns(identifying) +
                       ".\n"
                 : "");
}

}  // namespace

names table_facts::identifying_names() const {
  names all;
  for (const auto at : identifying) all.push_back(columns.at(at));
  return all;
}

std::size_t table_facts::rows_for(std::size_t people) const {
  const auto found = rows_for_people.find(people);
  return found == rows_for_people.end() ? people : found->second;
}

std::string objection_of(const table_facts& table, const plan_columns& columns, bool has_begun) {
  for (const auto& [name, use] : columns.named) {
    const auto at = optimizers::find_column(table.columns, name);
    const auto place = messages::printable('\'' + name.substr(0, 256) + "', in " + use.term);
    if (!at && use.is_required && !has_begun)
      return "the table lacks a column that the plan names: " + place;
    if (at && !use.only_groups && std::ranges::contains(table.identifying, *at))
      return "the plan names a column that may identify people: " + place +
             "; if it does not, the site can list it under non_identifying in site.yaml";
  }
  if (columns.reads_all && !columns.drops_identifiers && !columns.is_code &&
      !without_dropped(table.identifying_names(), columns, table).empty())
    return "the plan reads every column without table reader 3, and some may identify people; name "
           "the inputs, or let the site list those columns under non_identifying in site.yaml";
  return {};
}

std::string columns_disclosure(const plan_columns& columns,
                               const std::optional<table_facts>& table) {
  names named;
  for (const auto& entry : columns.named) named.push_back(entry.first);
  std::string text;
  if (!columns.reads_all) {
    if (!named.empty()) text = "It reads the columns " + shown_columns(named) + ".\n";
  } else {
    text = table ? every_column_text(columns, *table) : "It reads ALL of the data set.\n";
  }
  if (table && !table->has_rows)
    text += "WARNING: the table's rows cannot be read now; `starling site check` says why.\n";
  if (!table || !table->person) return text;
  text += "People have several rows, by " + shown_columns({table->columns.at(*table->person)});
  for (const auto& [people, rows] : table->rows_for_people)
    text += "; " + std::to_string(rows) + " rows count as " + std::to_string(people) + " people";
  return text + ".\n";
}

}  // namespace starling::deploy::federation

#include "deploy/report/search/search_json.hpp"

#include <array>

#include "deploy/report/figures/json_values.hpp"
#include "messages/text/csv_field.hpp"

namespace starling::deploy {

namespace {

using ordered_json = nlohmann::ordered_json;

std::optional<optimizers::variable_value> variable_value_in(const nlohmann::json* value) {
  if (value == nullptr) return std::nullopt;
  if (value->is_string()) return value->get<std::string>();
  if (value->is_number_integer()) return value->get<std::int64_t>();
  if (value->is_number()) return value->get<double>();
  return std::nullopt;
}

/// Calls `read` with a reader of each object in the list.
void read_each(object_reader& in, const char* key, std::optional<std::string>& complaint,
               const auto& read) {
  const auto* all = in.array(key);
  for (std::size_t i = 0; all != nullptr && i < all->size() && !complaint; ++i) {
    object_reader one((*all)[i], "search." + std::string(key) + '[' + std::to_string(i) + "].",
                      complaint);
    read(one);
  }
}

std::string check_text(const optimizers::journal_entry& entry) {
  constexpr std::array verdicts{"repeats", "confirms", "doubts", "disproves", "cannot confirm"};
  if (entry.checks == 0) return {};
  return verdicts.at(static_cast<std::size_t>(entry.verdict)) +
         (' ' + std::to_string(entry.checks));
}

}  // namespace

std::string search_member(const search_outcome* found) {
  if (found == nullptr) return {};
  ordered_json out = {
      {"evaluations", found->counts.evaluations}, {"failed", found->counts.failed},
      {"checks", found->counts.checks},           {"budget", found->counts.budget},
      {"feasible", found->is_feasible},           {"best_evaluation", found->best_evaluation}};
  for (const char* list : {"point", "constraints", "improvements"})
    out[list] = ordered_json::array();
  for (const auto& one : found->point) {
    const auto value = std::visit([](const auto& held) { return ordered_json(held); }, one.value);
    out["point"].push_back({{"name", one.name}, {"value", value}, {"range", one.range}});
  }
  for (const auto& one : found->constraints)
    out["constraints"].push_back(
        {{"name", one.name}, {"value", json_number<ordered_json>(one.value)}});
  for (const auto& one : found->improvements)
    out["improvements"].push_back({{"evaluation", one.evaluation}, {"value", one.value}});
  return ",\n  \"search\": " + out.dump();
}

std::optional<std::string> read_search(const nlohmann::json& root, run_result& out) {
  const auto& member = json_member(root, "search");
  if (member.is_null()) return std::nullopt;
  std::optional<std::string> complaint;
  search_outcome found;
  object_reader in(member, "search.", complaint);
  in.read("evaluations", found.counts.evaluations);
  in.read("failed", found.counts.failed);
  in.read("checks", found.counts.checks);
  in.read("budget", found.counts.budget);
  in.read("best_evaluation", found.best_evaluation);
  found.is_feasible = in.find("feasible") != nullptr && *in.find("feasible") == true;
  read_each(in, "point", complaint, [&](object_reader& one) {
    const auto value = variable_value_in(one.find("value"));
    if (!value) return one.complain("value", "a number or a string");
    auto& coordinate = found.point.emplace_back(search_outcome::coordinate{{}, *value, {}});
    one.read("name", coordinate.name);
    one.read("range", coordinate.range);
  });
  read_each(in, "constraints", complaint, [&](object_reader& one) {
    one.read("name", found.constraints.emplace_back().name);
    one.read("value", found.constraints.back().value);
  });
  read_each(in, "improvements", complaint, [&](object_reader& one) {
    one.read("evaluation", found.improvements.emplace_back().evaluation);
    one.read("value", found.improvements.back().value);
  });
  out.search = std::make_shared<const search_outcome>(std::move(found));
  return complaint;
}

std::string_view to_string(messages::evaluation_status status) {
  constexpr std::array<std::string_view, 3> names{"ok", "failed", "timed_out"};
  return names.at(static_cast<std::size_t>(status));
}

std::string evaluations_csv(const search_outcome& found) {
  using messages::csv_field;
  std::string out = "evaluation,status,value";
  for (const auto& name : found.constraint_names) out += ',' + csv_field(name);
  for (const auto& one : found.variables) out += ',' + csv_field(one.name);
  out += ",run_seconds,search_round,point_number,worker,check,error\n";
  std::uint64_t row = 0;
  for (const auto& entry : found.journal) {
    const auto& result = entry->result;
    out.append(std::to_string(++row)).append(",").append(to_string(result.status));
    for (std::size_t i = 0; i <= found.constraint_names.size(); ++i)
      out += ',' + (entry->has_value() ? optimizers::shortest_text(result.outputs[i].value()) : "");
    for (std::size_t i = 0; i < found.variables.size(); ++i)
      out += ',' + csv_field(optimizers::text_of(found.variables[i], entry->point.doubles()[i]));
    const auto worker =
        (entry->party.empty() ? "" : entry->party + '/') + std::to_string(entry->node);
    for (const auto& cell : {optimizers::shortest_text(result.seconds.value()),
                             std::to_string(entry->round), std::to_string(entry->number),
                             csv_field(worker), check_text(*entry), csv_field(result.error)})
      out += ',' + cell;
    out += '\n';
  }
  return out;
}

}  // namespace starling::deploy

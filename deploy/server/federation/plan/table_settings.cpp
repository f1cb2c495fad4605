#include "deploy/server/federation/plan/table_settings.hpp"

#include "deploy/modules/scripts/script_table.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"

namespace starling::deploy::federation {

json data_settings(const run_plan& plan) {
  auto found = json::object();
  for (const auto& one : plan.settings.items()) {
    if (one.key().starts_with("data.")) found[one.key()] = one.value();
  }
  return found;
}

bool needs_table(const run_plan& plan) {
  auto stated = data_settings(plan);
  stated.erase("data.reader");
  return !stated.empty();
}

std::string cohort_of(const run_plan& plan) {
  const auto where = plan.settings.value("data.where", json());
  return where.is_string() ? where.get<std::string>() : "";
}

void add_site_format(const site_dataset& data, json& settings) {
  const auto reader = settings.value("data.reader", json());
  settings.update(data.format);
  if (!reader.is_null() && settings.at("data.reader") != "1") settings["data.reader"] = reader;
}

json table_settings(const site_dataset& data, json of_plan) {
  if (data.kind == "csv") add_site_format(data, of_plan);
  of_plan.update({{"data.kind", "csv"}, {"data.path", data.path.string()}});
  for (const auto& factor : data.factors) of_plan["data.columns"].push_back(factor);
  return of_plan;
}

bool is_mapped(const site_dataset& data) {
  return data.kind == "csv" && deploy::is_mapped(std::get<dataset::csv>(
                                   options_in(table_settings(data, json::object())).data));
}

}  // namespace starling::deploy::federation

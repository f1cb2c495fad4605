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

std::string cohort_of(const run_plan& plan) {
  const auto where = plan.settings.value("data.where", json());
  return where.is_string() ? where.get<std::string>() : "";
}

json table_settings(const site_dataset& data, json of_plan) {
  if (data.kind == "csv") of_plan.update(data.format);
  of_plan.update({{"data.kind", "csv"}, {"data.path", data.path.string()}});
  for (const auto& factor : data.factors) of_plan["data.columns"].push_back(factor);
  return of_plan;
}

bool is_mapped(const site_dataset& data) {
  return data.kind == "csv" && deploy::is_mapped(std::get<dataset::csv>(
                                   options_in(table_settings(data, json::object())).data));
}

}  // namespace starling::deploy::federation

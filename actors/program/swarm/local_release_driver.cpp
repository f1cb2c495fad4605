#include "actors/program/swarm/local_release_driver.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include "actors/privacy/default_ledger_driver.hpp"
#include "actors/privacy/ledger/shared_ledger_driver.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"
#include "optimizers/programs/graph/passport.hpp"

namespace starling::programs {

namespace {

void visit_table_rows(const optimizers::column_table& table, const actors::row_visitor& visit) {
  std::vector<std::string> rows;
  for (const auto& name : table.names()) {
    const auto cells = table.texts(name);
    if (!cells) continue;
    rows.resize(std::max(rows.size(), cells->size()));
    for (std::size_t i = 0; i < cells->size(); ++i) rows[i].append(",").append((*cells)[i]);
  }
  for (const std::string_view row : rows) visit(row.substr(1));
}

void visit_site_rows(const local_site& site, const actors::row_visitor& visit) {
  if (site.settings.table) visit_table_rows(*site.settings.table, visit);
  for (const auto& slot : site.settings.tables) visit_table_rows(slot.second, visit);
  if (site.settings.examples) actors::visit_examples(*site.settings.examples, visit);
}

/// The sites have different rows, so the site that releases most counts.
double precision_of_sites(const program_file& file) {
  double of_all = 0;
  double of_one = 0;
  for (const auto& place : places_of(file)) {
    if (place == centre) continue;
    const double noise = derive_parts(file, {place}).front().leaves.noise;
    const double precision = noise > 0 ? std::pow(noise, -2) : 0;
    auto& total = place == all_sites ? of_all : of_one;
    total = std::max(total, precision);
  }
  return of_all + of_one;
}

}  // namespace

optimizers::ledger_charge charge_of_release(double precision) {
  return {.steps = {1 / std::sqrt(precision), 1, 1}, .budget = {1e6, 1e-5}};
}

actors::data_identity identity_of_rows(std::span<const local_site> sites) {
  actors::data_identity all{.visit_rows = [sites](const actors::row_visitor& visit) {
    for (const auto& site : sites) visit_site_rows(site, visit);
  }};
  for (const auto& site : sites) {
    all.tables.emplace_back(
        [&site](const actors::row_visitor& visit) { visit_site_rows(site, visit); });
  }
  return all;
}

std::string record_local_release(std::string_view file, std::span<const local_site> sites) {
  const double precision = precision_of_sites(read_program(file));
  if (precision == 0) return {};
  const auto found = actors::find_user_ledger({}, identity_of_rows(sites));
  if (!found) {
    return "a private program needs a ledger, and none can be written (" + found.error() +
           "); set XDG_STATE_HOME";
  }
  const auto charged = actors::shared_ledger(found->path).charge(charge_of_release(precision));
  return charged ? std::string() : charged.error().message;
}

messages::result<local_run_result, local_run_error> run_locally(
    std::string_view file, const std::vector<local_site>& sites, const local_run_options& options) {
  return run_parts(file, sites, options, [&] { return record_local_release(file, sites); });
}

}  // namespace starling::programs

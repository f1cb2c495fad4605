#include "deploy/programs/program_swarm.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "actors/core/reports/program_outcome.hpp"
#include "actors/program/site/approval_review_driver.hpp"
#include "actors/program/swarm/empty_sites.hpp"
#include "actors/program/swarm/program_inputs.hpp"
#include "actors/program/swarm/program_plan.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/lasting_keys.hpp"
#include "deploy/programs/policy_file.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/statistics/fitted_reader.hpp"
#include "optimizers/programs/statistics/stored_factors.hpp"

namespace starling::deploy {

namespace {

/// Of the keys that choose a kind, a federated program takes one value.
bool fits_program(const key& one, const std::string& value) {
  return one.applies_to == scope::programs_too &&
         (one.path != "topology.kind" || value == "star") &&
         (one.path != "data.kind" || value == "csv");
}

std::string remedy_for_program(const key& one) {
  if (one.path == "topology.kind") return "the sites form a star around the centre; remove it";
  if (one.path == "data.kind") return "sites read tables; use csv";
  if (one.section == "privacy") return "build the program with --epsilon, and remove it";
  if (one.section == "secure_aggregation") return "all sites form one bucket; remove it";
  if (one.path == "data.where") return "build the program with --where, and remove it";
  return "the program alone decides what is computed, and needs every site; remove it";
}

/// The other bundled programs divide by their counts, compare them or iterate to a tolerance.
void require_program_for_noise(const program_options& program, const actors::plug_ins& own) {
  auto bytes = own.program ? own.program->file : std::string();
  std::error_code unknown;
  if (bytes.empty()) {
    if (!std::filesystem::exists(program.file, unknown)) return;  // the centre has it, and checks
    bytes = programs::read_program_bytes(program.file, "program.file");
  }
  std::string name;
  try {
    const auto origin = programs::origin_of(programs::read_program(bytes));
    if (origin.options.contains("epsilon"))
      throw invalid_swarm("program.noise", "the program has its own noise; remove this key");
    name = origin.name;
  } catch (const programs::program_error& error) {
    throw invalid_swarm("program.file", error.what());
  }
  if (name.empty() || name == "crosstab") return;
  throw invalid_swarm("program.noise",
                      "noise would make the results and checks of this bundled program wrong "
                      "(accepted: crosstab, or a program of your own); remove this key");
}

/// A row changes one cell of `crosstab` and each of its numbers of rows by one. 0 for other
/// programs.
double noise_sensitivity(const programs::program_file& file) {
  const auto origin = programs::origin_of(file);
  if (origin.name != "crosstab" || !programs::matches_origin(file)) return 0;
  return std::sqrt(origin.options.contains("where") ? 4.001 : 3.001);
}

/// Rounds the counts of `crosstab` to whole numbers from 0. Its numbers of rows have noise of their
/// own, so their difference says nothing about missing values.
programs::program_results noisy_crosstab(const programs::program_file& file,
                                         programs::program_outputs outputs, double noise) {
  for (const auto* name : {"withheld", "unfiltered_rows"}) outputs.values.erase(name);
  auto& counts = outputs.values[outputs.has("counts") ? "counts" : "released_counts"].doubles;
  for (auto& count : counts) count = std::max(0.0, std::round(count));
  const double rows = std::accumulate(counts.begin(), counts.end(), 0.0);
  outputs.values["rows"].doubles = outputs.values["all_rows"].doubles = {rows};
  outputs.values["noise"].doubles = {noise};
  auto results = programs::results_of(file, outputs);
  std::erase_if(results.facts, [](const auto& fact) { return fact.first == "dropped_rows"; });
  if (const double sensitivity = noise_sensitivity(file); sensitivity > 0) {
    results.facts.emplace_back("epsilon",
                               optimizers::epsilon_spent({noise / sensitivity, 1, 1}, 1e-5));
    results.facts.emplace_back("delta", 1e-5);
    results.warnings.emplace_back(
        "the epsilon does not cover whether the cell rule stops the run; that of `crosstab "
        "--epsilon` has no such gap");
  }
  if (rows < 1) results.failure = "with the noise, no count is above 0";
  return results;
}

}  // namespace

actors::plan plan_program(const swarm_options& options, const actors::plug_ins& own) {
  for (const key& one : keys()) {
    const auto value = one.write(options);
    if (!value || holds_default(one, options) || fits_program(one, *value)) continue;
    throw invalid_swarm(
        one.path, one.path + " does not work with a federated program: " + remedy_for_program(one));
  }
  if (options.checkpoint.every > 0 && options.checkpoint.path.empty() &&
      options.hosts.list.empty()) {
    throw invalid_swarm("checkpoint.every", "no checkpoint would be written; set checkpoint.path");
  }
  if (options.program.noise > 0) require_program_for_noise(options.program, own);
  return programs::plan_of_program(options, own);
}

std::shared_ptr<prometheus::Collectable> install_program(actors::plan& run,
                                                         const actors::plug_ins& own,
                                                         programs::process_context context) {
  if (const auto& path = run.options.program.policy; !path.empty()) {
    auto text = read_policy_text(path);
    if (!text) throw invalid_swarm("program.policy", text.error());
    context.policy_text = *std::move(text);
  }
  context.parse_policy = parse_site_policy;
  context.sensitivity_of = [](std::string_view file) {
    return noise_sensitivity(programs::read_program(file));
  };
  return programs::install_in_process(run, own, std::move(context));
}

std::vector<std::string> present_program(report_input& report) {
  auto& result = report.result;
  auto outcome = *result.program;
  const auto empty_sites = programs::extract_empty_sites(outcome.outputs);
  programs::program_results results;
  programs::program_outputs outputs{outcome.outputs, outcome.sites};
  for (const auto& site : outcome.sites_here) {
    for (const auto& [name, value] : site.outputs) outputs.values[site.name + '/' + name] = value;
  }
  if (!result.succeeded() || !outcome.has_centre) {
    if (!outputs.values.empty()) results = programs::results_of({}, outputs);
    for (const auto& site : outcome.sites_here) {
      results.facts.emplace_back("numbers sent by " + site.name,
                                 static_cast<double>(site.numbers_sent));
    }
    if (!result.succeeded()) results.failure = "the program has not finished. " + result.detail;
    for (auto& file : results_files(results)) report.beside_model.insert(std::move(file));
    return {};
  }
  try {
    const auto& file = *outcome.file;
    const bool rounded = outcome.noise > 0 && programs::origin_of(file).name == "crosstab";
    results = rounded ? noisy_crosstab(file, outputs, outcome.noise)
                      : programs::results_of(file, outputs);
    programs::discount_empty_sites(empty_sites, outcome.sites.size(), results);
    programs::store_factors(outcome.factors, results);
    programs::store_reader(outcome.reader, results);
  } catch (const std::invalid_argument& error) {
    results.failure = error.what();
  }
  if (outcome.noise > 0) {
    results.warnings.push_back("each site has added noise with a standard deviation of " +
                               programs::number_text(outcome.noise) + " to its sums");
  }
  outcome.results_text = results_text(results);
  outcome.results_json = programs::to_json(results);
  for (auto& file : results_files(results)) report.beside_model.insert(std::move(file));
  result.program = std::make_shared<const program_outcome>(std::move(outcome));
  if (!results.failure.empty()) {
    result.stopped_by = stop_reason::program_stopped;
    result.detail = results.failure;
  }
  return results.warnings;
}

}  // namespace starling::deploy

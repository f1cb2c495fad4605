#include <algorithm>
#include <stdexcept>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/program/site/approval_review_driver.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/programs/program_arguments.hpp"
#include "deploy/programs/results/program_review.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"

namespace starling::deploy {
namespace {

std::string compiled_program(const program_arguments& a) {
  const bool bundled = std::ranges::count(programs::bundled_programs(), a.program,
                                          &programs::bundled_program::name) > 0;
  std::error_code error;
  if (bundled || (a.program.find_first_of("./") == std::string::npos &&
                  !std::filesystem::exists(a.program, error))) {
    return optimizers::write_onnx(programs::build_bundled(a.program, a.options));
  }
  for (const auto& [name, values] : a.options) {
    if (values.empty()) continue;
    throw std::invalid_argument("--" + name + ": the options of a file are fixed when it is built");
  }
  return programs::read_program_bytes(a.program, "");
}

[[noreturn]] void reject_local_run(const programs::local_run_error& error,
                                   const programs::program_file& file,
                                   const std::vector<programs::local_site>& sites) {
  auto text = error.place + ": " + error.message;
  const bool small_cell = error.stopped == programs::part_failure::reason::policy;
  if (const auto advice = small_cell ? time_grid_advice(file, sites) : ""; !advice.empty()) {
    text += ". On these tables, " + advice;
  }
  if (small_cell || error.rejected == programs::install_fault::policy) {
    throw std::runtime_error(text + ". --smallest-cell, --allow and --policy change the policy");
  }
  if (error.rejected) throw std::invalid_argument(text);
  throw std::runtime_error(text);
}

/// Also removes the tables of an earlier run there, which would pass for this one's.
void write_program_report(const std::filesystem::path& folder,
                          const programs::program_results& results) {
  const auto earlier = optimizers::read_whole(folder / "results.json");
  std::vector<programs::result_table> stale;
  try {
    if (earlier) stale = programs::read_results(*earlier).tables;
  } catch (const std::invalid_argument&) {
    stale.clear();  // it names no tables
  }
  for (const auto& [name, content] : results_files(results)) {
    write_program_output(folder / name, content);
  }
  for (const auto& table : stale) {
    const bool plain =
        table.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == std::string::npos;
    if (!plain ||
        std::ranges::count(results.tables, table.name, &programs::result_table::name) > 0) {
      continue;
    }
    std::error_code error;
    std::filesystem::remove(folder / (table.name + ".csv"), error);
  }
}

}  // namespace

int build_program_file(const program_arguments& a) {
  check_program_output(a, "-o", a.output);
  const auto bytes = optimizers::write_onnx(programs::build_bundled(a.program, a.options));
  write_program_output(*a.output, bytes);
  if (a.output != "-")
    write_program_output("-", "hash    " + programs::program_file_hash(bytes) + '\n');
  return exit_success;
}

int show_program_file(const program_arguments& a) {
  const auto bytes = programs::read_program_bytes(a.program, "");
  auto sites = sites_of_flags(a);
  if (!a.site.empty() && sites.size() > 1) throw std::invalid_argument("--as takes one table");
  if (!a.site.empty() && !sites.empty()) sites.front().name = a.site;
  const auto review = review_program(bytes, sites, a.site);
  print_warnings(review.warnings);
  write_program_output("-", review.text);
  return review.allowed ? exit_success : exit_failed;
}

int run_program_locally(const program_arguments& a) {
  if (a.json && a.json == a.csv) throw std::invalid_argument("--json and --csv name the same file");
  const auto bytes = compiled_program(a);
  const auto file = parsed_program(bytes);
  check_program_output(a, "--json", a.json);
  check_program_output(a, "--csv", a.csv);
  const auto sites = sites_of_flags(a);
  actors::output_directory report;
  if (const auto why = a.report ? report.claim(*a.report) : ""; !why.empty()) {
    throw std::invalid_argument("--report: " + why);
  }
  programs::local_run_options options{{.policy = policy_of_flags(a), .seed = swarm_options().seed}};
  const auto run = programs::run_locally(bytes, sites, options);
  if (!run) {
    report.release();
    reject_local_run(run.error(), file, sites);
  }
  auto results = local_results(file, *run);
  if (results.program != a.program && !results.program.empty() && !programs::matches_origin(file)) {
    results.warnings.push_back("the file is not the " + results.program +
                               " that this release builds");
  }
  print_warnings(results.warnings);
  if (a.json) write_program_output(*a.json, to_json(results));
  if (a.csv) write_program_output(*a.csv, results.tables.empty() ? "" : to_csv(results.tables[0]));
  if (a.report) write_program_report(*a.report, results);
  if (!results.failure.empty()) return refuse(results.failure, exit_failed);
  if (a.json != "-" && a.csv != "-") write_program_output("-", results_text(results));
  return exit_success;
}

}  // namespace starling::deploy

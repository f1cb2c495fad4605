#include <algorithm>
#include <set>
#include <stdexcept>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "actors/program/site/approval_review_driver.hpp"
#include "actors/program/swarm/event_lines_driver.hpp"
#include "actors/program/swarm/local_release_driver.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/flags/output_flags.hpp"
#include "deploy/cli/programs/program_arguments.hpp"
#include "deploy/config/value.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/programs/results/program_review.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "deploy/programs/study_file.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"

namespace starling::deploy {
namespace {

/// With local tables, `.` in a formula stands for the columns of the first.
programs::bundled_options with_dot_columns(programs::bundled_options options,
                                           const std::vector<programs::local_site>& sites) {
  const auto formula = programs::option_text(options, "formula") + ' ';
  const auto is_sign = [&](std::size_t at) {
    return std::string_view(" ~+-*:()").find(formula[at]) != formula.npos;
  };
  for (std::size_t at = 1; at < formula.size() && !sites.empty() && options["columns"].empty();
       ++at) {
    if (formula[at] != '.' || !is_sign(at - 1) || !is_sign(at + 1)) continue;
    auto& list = options["columns"].emplace_back();
    for (const auto& name : sites[0].settings.table->names()) {
      if (!name.empty()) list.append(list.empty() ? "\"" : ",\"").append(name) += '"';
    }
  }
  return options;
}

std::string compiled_program(const program_arguments& a,
                             const std::vector<programs::local_site>& sites) {
  const bool bundled = std::ranges::count(programs::bundled_programs(), a.program,
                                          &programs::bundled_program::name) > 0;
  std::error_code error;
  if (bundled || is_study_file(a.program) ||
      (a.program.find_first_of("./") == std::string::npos &&
       !std::filesystem::exists(a.program, error))) {
    return build_named_program(a.program, with_dot_columns(a.options, sites));
  }
  for (const auto& [name, values] : a.options) {
    if (values.empty()) continue;
    throw std::invalid_argument("--" + name + ": the options of a file are fixed when it is built");
  }
  return programs::read_program_bytes(a.program, "");
}

[[noreturn]] void reject_local_run(const programs::local_run_error& error) {
  if (error.is_unrecorded) throw std::runtime_error(error.message);
  const auto text = error.place + ": " + error.message;
  const bool small_cell = error.stopped == programs::part_failure::reason::policy;

  if (small_cell || error.rejected == programs::install_fault::policy) {
    throw std::runtime_error(
        text + ". --smallest-cell, --allow and --policy (a file, or `standard`) change the policy" +
        (small_cell ? ", and --sit-out goes on without such a site" : ""));
  }
  if (error.rejected) throw std::invalid_argument(text);
  throw std::runtime_error(text);
}

/// An earlier report there moves aside, with all its tables: they would pass for this one's.
void write_program_report(const program_arguments& a, const std::filesystem::path& folder,
                          const programs::program_results& results) {
  const auto files = results_files(results);
  std::set<std::string> replaced;
  for (const auto& [name, content] : files) replaced.insert(name);
  try {
    if (const auto earlier = optimizers::read_whole(folder / "results.json")) {
      for (const auto& [name, content] : results_files(programs::read_results(*earlier))) {
        if (programs::is_identifier(name)) replaced.insert(name);
      }
    }
  } catch (const std::invalid_argument&) {
    // It names no tables.
  }
  for (const auto& name : replaced) check_program_output(a, "--report", folder / name);
  tell_kept("report", move_aside(folder, replaced));
  for (const auto& [name, content] : files) write_program_output(folder / name, content);
}

/// Last, because `--json` and `--csv` may name files in it.
void sign_program_report(const std::filesystem::path& folder) {
  const auto problem = actors::write_manifest(folder, actors::one_time_signer());
  if (!problem.empty()) throw std::runtime_error(problem);
}

int present_results(const program_arguments& a, const programs::program_results& results,
                    const std::optional<std::string>& report) {
  print_warnings(results.warnings);
  if (report) write_program_report(a, *report, results);
  if (a.json) write_program_output(*a.json, to_json(results));
  if (a.csv) write_program_output(*a.csv, results.tables.empty() ? "" : to_csv(results.tables[0]));
  if (report) sign_program_report(*report);
  if (!results.failure.empty()) return refuse(results.failure, exit_failed);
  if (a.json != "-" && a.csv != "-") write_program_output("-", results_text(results));
  return std::ranges::all_of(results.analyses, [](const auto& one) { return one.failure.empty(); })
             ? exit_success
             : exit_failed;
}

int run_in_federation(const program_arguments& a, const std::string& bytes) {
  const auto origin = programs::origin_of(parsed_program(bytes));
  const auto& options = origin.options;
  const auto is_set = [&](const char* start) {  // the sites find what this misses
    return std::ranges::any_of(a.sets, [&](const auto& one) { return one.starts_with(start); });
  };
  if (is_set("secure_aggregation.enabled=true") && programs::option_flag(options, "sit-out"))
    throw std::invalid_argument("--sit-out does not work with masked sums; use --total-cell");
  if (options.contains("total-cell")) {
    if (!is_set("secure_aggregation"))
      throw std::invalid_argument("--total-cell needs --set secure_aggregation.enabled=true");
    print_warnings(
        {"with --total-cell, each site's policy needs total_cells and no larger smallest cell, and "
         "the site that reports a small cell may mean that of the total"});
  }
  if (a.data.size() != 1) throw std::invalid_argument("with --as, --data names one data set");
  auto sets = a.sets;
  auto name = std::filesystem::path(a.program).stem().string();
  if (const auto formula = programs::option_values(options, "formula");
      !formula.empty() && name.size() + formula[0].size() < 200)
    name += ' ' + formula[0];
  sets.insert(sets.begin(),
              {"data.name=" + a.data[0], "swarm.name=" + quoted(messages::printable(name))});
  const auto folder = module_commands().submit_program({a.researcher, a.project, a.sites, a.tags},
                                                       bytes, sets, a.report.value_or(""));
  const auto text = optimizers::read_whole(folder / "results.json");
  if (!text) throw std::runtime_error(text.error());
  return present_results(a, programs::read_results(*text), std::nullopt);
}

}  // namespace

int build_program_file(const program_arguments& a) {
  check_program_output(a, "-o", a.output);
  const auto bytes = build_named_program(a.program, a.options);
  const auto output = a.output.value_or("-");
  if (output == "-") {
    write_program_output("-", bytes);
    return exit_success;
  }
  const auto problem = actors::pending_file(output).replace_with(bytes);  // the sites read it
  if (!problem.empty()) throw std::runtime_error(problem);
  write_program_output("-", "hash    " + programs::program_file_hash(bytes) + '\n');
  return exit_success;
}

int show_program_file(const program_arguments& a) {
  const auto bytes = is_study_file(a.program) ? build_named_program(a.program, {})
                                              : programs::read_program_bytes(a.program, "");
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
  const auto sites = a.researcher.empty() ? sites_of_flags(a) : std::vector<programs::local_site>();
  const auto bytes = compiled_program(a, sites);
  const auto file = parsed_program(bytes);
  if (a.csv && programs::origin_of(file).name == "study")
    throw std::invalid_argument("--csv: a study has several tables; use --report");
  check_program_output(a, "--json", a.json);
  check_program_output(a, "--csv", a.csv);
  if (!a.researcher.empty()) return run_in_federation(a, bytes);

  actors::output_directory report;
  if (const auto why = a.report ? report.claim(*a.report) : ""; !why.empty()) {
    throw std::invalid_argument("--report: " + why);
  }
  programs::local_run_options options{{.policy = policy_of_flags(a), .seed = swarm_options().seed}};
  options.events = programs::events_from_lines(0, true);
  const auto run = programs::run_locally(bytes, sites, options);
  if (!run) {
    report.release();
    reject_local_run(run.error());
  }
  auto results = local_results(file, *run);
  if (results.options.contains("total-cell"))
    results.warnings.emplace_back(
        "a local run has no masks, so each site has applied its own cell rule, and --total-cell "
        "has had no effect");
  if (results.program != a.program && !results.program.empty() && !programs::matches_origin(file)) {
    results.warnings.push_back("the file is not the " + results.program +
                               " that this release builds");
  }
  return present_results(a, results, a.report);
}

}  // namespace starling::deploy

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <variant>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/privacy/run_series_driver.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "actors/system/passing_folder_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/output_flags.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/config/value.hpp"
#include "deploy/experiments/sweep/sweep_page.hpp"
#include "deploy/experiments/sweep/sweep_runs_driver.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/earlier/replaced_inputs.hpp"
#include "deploy/library/state/run_recorder_driver.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/report/run_directory.hpp"
#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

struct sweep_arguments {
  std::string file;
  std::vector<std::string> over;
  override_flags overrides;
  std::optional<std::string> report;
  std::optional<std::string> key;
  std::optional<std::size_t> jobs;
  bool virtual_time = false;
  bool quiet = false;
};

/// "07" of 12: as many digits for all, so that folders stand in their order.
std::string folder_name(std::size_t number, std::size_t of) {
  auto text = std::to_string(number);
  return std::string(std::to_string(of).size() - text.size(), '0') + text;
}

/// The combinations, each known to make a swarm file that is right.
messages::result<sweep, config_error> plan_sweep(const sweep_arguments& a,
                                                 const std::vector<override_value>& common,
                                                 swarm_options& first, actors::run_series& series) {
  sweep s;
  for (const auto& text : a.over) {
    auto one = parse_over(text);
    if (!one) return messages::failure{one.error()};
    s.over.push_back(*std::move(one));
  }
  auto all = combinations(s.over);
  if (!all) return messages::failure{all.error()};
  for (auto& values : *all) {
    auto overrides = common;
    for (auto& one : overrides_of(s.over, values)) overrides.push_back(std::move(one));
    const auto file = read_swarm_file(a.file, overrides);
    if (!file) return messages::failure{file.error()};
    if (file->options.program.enabled()) {
      return messages::failure{error_at(
          *file, "program.file",
          "a sweep compares losses, and a federated program has none; use `starling run`")};
    }
    if (const auto& asked = file->options.compliance; asked.encrypt || asked.retention_days > 0) {
      return messages::failure{
          error_at(*file, asked.encrypt ? "compliance.encrypt" : "compliance.retention_days",
                   "a sweep's table and page would not be covered; start each run with `starling "
                   "run`")};
    }
    if (file->options.compliance.log_access && !a.report) {
      return messages::failure{error_at(*file, "compliance.log_access",
                                        "the audit logs would not be kept: add --report DIR")};
    }
    try {
      series.add(file->options);
    } catch (const invalid_swarm& e) {
      return messages::failure{error_at(*file, e.key(), e.what())};
    }
    if (s.runs.empty()) first = file->options;
    const auto number = s.runs.size() + 1;
    s.runs.push_back({std::move(values), folder_name(number, all->size())});
  }
  s.name = first.name;
  return s;
}

/// Runs side by side must not write into one file.
std::vector<own_file> own_files(const swarm_options& options) {
  std::vector<own_file> all;
  if (!options.checkpoint.path.empty()) all.push_back({"checkpoint.path", "checkpoint"});
  if (!options.aggregation.reputation.path.empty()) {
    all.push_back({"aggregation.reputation.path", "reputation"});
  }
  return all;
}

/// What all runs are told beside their own values.
std::vector<std::string> words_for_all(const sweep_arguments& a, std::size_t jobs) {
  std::vector<std::string> words{a.file};
  for (const auto& one : a.overrides.sets) words.insert(words.end(), {"--set", one});
  if (a.overrides.seed) words.insert(words.end(), {"--set", "swarm.seed=" + *a.overrides.seed});
  if (a.key) words.insert(words.end(), {"--key", *a.key});
  if (a.virtual_time) words.emplace_back("--virtual-time");
  const auto cores = optimizers::usable_cores();
  words.insert(words.end(), {"--threads", std::to_string(std::max<std::size_t>(1, cores / jobs))});
  return words;
}

bool write_files(const sweep& s, const fs::path& folder, const actors::directory_signer& signer) {
  for (const auto& [name, content] :
       {std::pair("sweep.csv", sweep_csv(s)), {"sweep.html", sweep_page(s)}}) {
    const auto written = write_whole(folder / name, content);
    if (written) continue;
    std::cerr << "starling: " << written.error() << '\n';
    return false;
  }
  const auto problem = actors::write_manifest(folder, signer);
  if (!problem.empty()) std::cerr << "starling: " << problem << '\n';
  return problem.empty();
}

void show(const sweep& s, const sweep_run& run, std::size_t done) {
  std::cerr << "run " << done << '/' << s.runs.size() << "  "
            << printable(in_words(s.over, run.values)) << "  ";
  if (run.found) {
    const auto figures = figure_names_of(run.found->result);
    std::cerr << figures.loss << ' '
              << describe(measure::real, figures.shown(run.found->result.loss)) << "  "
              << figures.accuracy << ' ' << describe(measure::fraction, run.found->result.accuracy);
  }
  std::cerr << (run.succeeded() ? "" : (run.found ? "  " : "") + printable(run.why)) << std::endl;
}

/// Choosing one of the models reveals something of all runs.
std::string privacy_of_sweep(const sweep& s, const privacy_options& common,
                             const actors::run_series& series) {
  std::vector<optimizers::gaussian_steps> all;
  std::set<std::string> units;
  for (const auto& run : s.runs) {
    if (!run.found) continue;
    const auto spent = run.found->result.privacy.value_or(privacy_summary{});
    const auto history = optimizers::ledger_from_text(spent.history);
    units.insert(history && !spent.seeded ? spent.unit : "");
    if (history) all.insert(all.end(), history->entries.begin(), history->entries.end());
  }
  if (all.empty()) return {};
  if (units.size() > 1 || units.contains(""))
    return "Together the runs are NOT PRIVATE: some have no secret noise, or another unit.";
  // Each run's history includes what its ledger held before, so their sum would repeat that.
  auto total = series.records_all() ? series.spent_epsilon() : std::nullopt;
  if (!total) total = optimizers::epsilon_spent(optimizers::merge_steps(all), common.delta);
  return "Together the runs have spent epsilon " + epsilon_text(*total) + " at delta " +
         optimizers::exact_text(common.delta) + " for each " + printable(*units.begin()) + '.';
}

/// Moves an earlier sweep out of `folder`. Returns why it cannot; else empty.
std::string keep_earlier_sweep(const sweep& s, const fs::path& folder, const swarm_options& first) {
  std::set<std::string> names{"sweep.csv", "sweep.html"};
  for (const auto& run : s.runs) names.insert(run.folder);
  for (const auto& entry : fs::directory_iterator(folder)) {
    const auto name = entry.path().filename().string();
    const bool is_number = name.find_first_not_of("0123456789") == name.npos;
    if (is_number && fs::exists(entry.path() / "run.json")) names.insert(name);
  }
  const auto inputs = inputs_of(first);
  for (const auto& name : names) {
    if (auto why = why_holds_input(folder / name, inputs); !why.empty()) return why;
  }
  tell_kept("sweep", move_aside(folder, names));
  return {};
}

int sweep_over(const sweep_arguments& a) {
  if (a.file == standard_input) return refuse("sweep needs a file, for each run reads it");
  const auto common = collect_overrides(a.overrides);
  if (!common) return refuse(common.error());
  swarm_options first;
  const actors::passing_folder ledgers_before;
  actors::run_series series(ledgers_before.path());
  auto s = plan_sweep(a, *common, first, series);
  if (!s) return refuse(s.error());
  const auto signer = signer_of(a.key.value_or(""));
  if (!signer) return refuse("--key: " + signer.error());
  std::optional<actors::passing_folder> passing;  // for runs that nobody wants to keep
  if (!a.report) passing.emplace();
  const std::string folder = a.report ? *a.report : passing->path().string();
  actors::output_directory claimed;
  if (const auto why = claimed.claim(folder); !why.empty()) return refuse("--report: " + why);
  if (const auto why = keep_earlier_sweep(*s, folder, first); !why.empty())
    return refuse("--report: " + why);
  if (const auto total = series.statement(); !total.empty()) std::cerr << printable(total) << '\n';
  series.pass_to_children();
  heed_end_signals();
  work_has_begun();
  const auto cores = optimizers::usable_cores();
  sweep_settings settings;
  settings.jobs = std::min(a.jobs.value_or(cores), s->runs.size());
  std::error_code error;
  settings.program = fs::read_symlink("/proc/self/exe", error).string();
  settings.words = words_for_all(a, settings.jobs);
  // The examples that rank the runs must not be those of their figures.
  if (!std::holds_alternative<dataset::digits>(first.data) && !first.evaluation.validate)
    settings.words.insert(settings.words.end(), {"--set", "evaluation.validate=true"});
  settings.folder = fs::absolute(folder);
  settings.own_files = own_files(first);
  settings.interrupt = &asked_to_end();
  std::size_t done = 0;
  settings.on_run = [&](const sweep_run& run) {
    ++done;
    if (!a.quiet) show(*s, run, done);
  };
  run_sweep(*s, settings);
  s->privacy = privacy_of_sweep(*s, first.privacy, series);
  const bool written = !a.report || write_files(*s, settings.folder, *signer);
  std::cout << sweep_table(*s);
  if (a.report && written) std::cout << '\n' << (settings.folder / "sweep.html").string() << '\n';
  const bool all = std::ranges::all_of(s->runs, &sweep_run::succeeded);
  return std::cout.flush() && written && all ? exit_success : exit_failed;
}

}  // namespace

void add_sweep(CLI::App& program, int& status) {
  auto* command = program.add_subcommand(
      "sweep", "Run a grid search over swarm file keys and rank the results");
  auto a = std::make_shared<sweep_arguments>();
  command->add_option("FILE", a->file, "Swarm file (YAML). See `docs/reference/swarm-file.md`")
      ->required()
      ->type_name("");
  command
      ->add_option(
          "--over", a->over,
          "A key and the values to try, for example `--over strategy.learning_rate=0.01,0.1`")
      ->required()
      ->type_name("KEY=A,B,C")
      ->allow_extra_args(false)
      ->check(offered(override_words()));
  add_override_flags(*command, a->overrides);
  command
      ->add_option("--report", a->report,
                   "Write `sweep.html`, `sweep.csv` and one run folder per run to this folder")
      ->type_name("DIR");
  command
      ->add_option("--key", a->key,
                   "Sign the `--report` folder and each run with this private key file. "
                   "Default: one-time keys")
      ->needs("--report")
      ->type_name("FILE");
  command->add_option("--jobs", a->jobs, "Number of runs in parallel. Default: one per core")
      ->check(whole_number(1, 1024))
      ->type_name("N");
  command->add_flag("--virtual-time", a->virtual_time,
                    "Use one thread and a simulated clock for each run, so that the same seed "
                    "always gives the same trace");
  command->add_flag("--quiet", a->quiet, "Do not print progress on stderr");
  command->footer(
      "Ctrl-C stops the runs in progress, and the table shows their results so far. The exit "
      "status is 1 if any run did not succeed.");
  command->callback([a, &status] { status = sweep_over(*a); });
}

}  // namespace starling::deploy

#include <cmath>
#include <cstdint>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/privacy/audit_command.hpp"
#include "messages/text/number_format.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"

namespace starling::deploy {
namespace {

struct accounting_arguments {
  optimizers::gaussian_steps steps;
  optimizers::privacy_budget budget;
  bool json = false;
};

struct ledger_arguments {
  std::string file;
  std::optional<double> delta;
  std::optional<double> limit;
  bool no_limit = false;
  bool trust_root = false;
  bool json = false;
};

/// Rounds up, so that the text is an upper bound too.
std::string epsilon_rounded_up(double epsilon) {
  if (epsilon > 1e9) return optimizers::exact_text(epsilon);
  return messages::fixed(std::ceil(epsilon * 1e4) / 1e4, 4);
}

int print_epsilon(const accounting_arguments& a) {
  auto problem = optimizers::steps_problem(a.steps);
  if (problem.empty()) problem = optimizers::delta_problem(a.budget.delta);
  if (!problem.empty()) return refuse(problem);
  const double epsilon = optimizers::epsilon_spent(a.steps, a.budget.delta);
  if (!std::isfinite(epsilon)) {
    return refuse("the noise is too small for a finite epsilon", exit_failed);
  }
  if (a.json) {
    std::cout << "{\"epsilon\": " << optimizers::exact_text(epsilon) << "}\n";
  } else {
    std::cout << "epsilon " << epsilon_rounded_up(epsilon) << " at delta "
              << optimizers::exact_text(a.budget.delta) << '\n';
  }
  return exit_success;
}

int print_noise(accounting_arguments a) {
  const auto noise = optimizers::noise_for_budget(a.budget, {a.steps.sample_rate, a.steps.steps});
  if (!noise) return refuse(noise.error());
  a.steps.noise = *noise;
  const double epsilon = optimizers::epsilon_spent(a.steps, a.budget.delta);
  if (a.json) {
    std::cout << "{\"noise\": " << optimizers::exact_text(*noise)
              << ", \"epsilon\": " << optimizers::exact_text(epsilon) << "}\n";
  } else {
    std::cout << "noise " << optimizers::exact_text(*noise) << " gives epsilon "
              << epsilon_rounded_up(epsilon) << " at delta "
              << optimizers::exact_text(a.budget.delta) << '\n';
  }
  return exit_success;
}

void print_ledger_json(const optimizers::privacy_ledger& ledger, double epsilon, double delta) {
  using json = nlohmann::ordered_json;
  json out{{"epsilon", epsilon},
           {"delta", delta},
           {"unit", nullptr},
           {"limit", nullptr},
           {"entries", json::array()}};
  if (!ledger.entries.empty()) out["unit"] = std::string(optimizers::name_of(ledger.unit));
  if (ledger.limit) {
    out["limit"] = {{"epsilon", ledger.limit->epsilon}, {"delta", ledger.limit->delta}};
  }
  for (const auto& entry : ledger.entries) {
    out["entries"].push_back(
        {{"noise", entry.noise}, {"sample_rate", entry.sample_rate}, {"steps", entry.steps}});
  }
  std::cout << out.dump() << '\n';
}

void print_ledger_text(const optimizers::privacy_ledger& ledger, double epsilon, double delta) {
  using optimizers::exact_text;
  std::cout << "spent  epsilon " << epsilon_rounded_up(epsilon) << " at delta "
            << exact_text(delta);
  if (!ledger.entries.empty()) std::cout << ", for each " << optimizers::name_of(ledger.unit);
  if (ledger.limit) {
    std::cout << "\nlimit  epsilon " << exact_text(ledger.limit->epsilon) << " at delta "
              << exact_text(ledger.limit->delta) << '\n';
  } else {
    std::cout << "\nlimit  none of its own: the swarm file's budget applies\n";
  }
  for (const auto& entry : ledger.entries) {
    std::cout << "steps  " << messages::grouped(entry.steps) << " with noise "
              << exact_text(entry.noise) << " at sample rate " << exact_text(entry.sample_rate)
              << '\n';
  }
}

int print_ledger(const ledger_arguments& a) {
  constexpr double usual_delta = 1e-5;
  double delta = a.delta.value_or(usual_delta);
  std::optional<optimizers::privacy_budget> limit;
  if (a.limit) limit = optimizers::privacy_budget{*a.limit, delta};
  const auto problem =
      limit ? optimizers::budget_problem(*limit) : optimizers::delta_problem(delta);
  if (!problem.empty()) return refuse(problem);
  if (std::error_code error;
      !limit && !a.trust_root && !std::filesystem::exists(a.file, error) && !error) {
    return refuse(a.file + ": no such file; a private run or --limit creates a ledger");
  }
  actors::ledger_file file(a.file);
  auto ledger = file.read();
  if (!ledger) return refuse(ledger.error().message);
  if (a.trust_root) ledger = file.set_unit(optimizers::ledger_unit::member);
  if (!ledger) return refuse(ledger.error().message);
  if (limit || a.no_limit) ledger = file.set_limit(limit);
  if (!ledger) return refuse(ledger.error().message, exit_failed);
  if (!a.delta && ledger->limit) delta = ledger->limit->delta;
  const auto print = a.json ? print_ledger_json : print_ledger_text;
  print(*ledger, optimizers::epsilon_spent(ledger->entries, delta), delta);
  return exit_success;
}

/// Adds the options that `epsilon` and `noise` have in common.
void add_accounting_options(CLI::App& command, accounting_arguments& a, std::uint64_t steps_min) {
  command
      .add_option("--sample-rate", a.steps.sample_rate,
                  "Probability that an example takes part in a step: the expected batch size "
                  "divided by the number of examples")
      ->type_name("Q")
      ->required();
  // Read here, because CLI11 takes a number with a leading zero for octal.
  const auto read_steps = [&a](const std::string& text) { a.steps.steps = std::stoull(text); };
  command.add_option_function<std::string>("--steps", read_steps, "Number of noisy steps")
      ->type_name("N")
      ->check(whole_number(steps_min, optimizers::privacy_steps_max))
      ->required();
  command
      .add_option("--delta", a.budget.delta,
                  "Delta of the guarantee, well below 1 divided by the number of examples")
      ->type_name("D")
      ->required();
  command.add_flag("--json", a.json, "Print the result as JSON");
}

void add_privacy_epsilon(CLI::App& privacy, int& status) {
  auto& command = *privacy.add_subcommand("epsilon", "Compute the epsilon of private training");
  auto a = std::make_shared<accounting_arguments>();
  command
      .add_option("--noise", a->steps.noise,
                  "Noise multiplier: the noise's standard deviation divided by the clipping norm")
      ->type_name("S")
      ->required();
  add_accounting_options(command, *a, 0);
  command.footer(
      "The result is an upper bound for Gaussian noise with Poisson sampling, when one example is "
      "added or removed.");
  command.callback([a, &status] { status = print_epsilon(*a); });
}

void add_privacy_noise(CLI::App& privacy, int& status) {
  auto& command =
      *privacy.add_subcommand("noise", "Compute the smallest noise multiplier for a budget");
  auto a = std::make_shared<accounting_arguments>();
  command.add_option("--epsilon", a->budget.epsilon, "Epsilon that all steps together may spend")
      ->type_name("E")
      ->required();
  add_accounting_options(command, *a, 1);
  command.callback([a, &status] { status = print_noise(*a); });
}

void add_privacy_ledger(CLI::App& privacy, int& status) {
  auto& command =
      *privacy.add_subcommand("ledger", "Show what a data set has spent, or set its limit");
  auto a = std::make_shared<ledger_arguments>();
  command.add_option("FILE", a->file, "Privacy ledger of the data set")->required();
  auto* delta = command
                    .add_option("--delta", a->delta,
                                "Delta at which to state epsilon. Default: that of the ledger's "
                                "limit, or 1e-5")
                    ->type_name("D");
  auto* limit = command
                    .add_option("--limit", a->limit,
                                "Store this host's own limit on the total of all runs. Each run "
                                "also keeps its `privacy.epsilon`. Creates the ledger if necessary")
                    ->type_name("E")
                    ->needs(delta);
  command.add_flag("--trust-root", a->trust_root,
                   "Count for each member. A host with this ledger then accepts `privacy.unit: "
                   "member`, where its updates reach the root without noise");
  command.add_flag("--no-limit", a->no_limit, "Remove the ledger's own limit")->excludes(limit);
  command.add_flag("--json", a->json, "Print the result as JSON");
  command.callback([a, &status] { status = print_ledger(*a); });
}

}  // namespace

void add_privacy(CLI::App& program, int& status) {
  auto& privacy = *program.add_subcommand("privacy", "Plan, track and audit differential privacy")
                       ->require_subcommand(1);
  add_privacy_epsilon(privacy, status);
  add_privacy_noise(privacy, status);
  add_privacy_ledger(privacy, status);
  add_privacy_audit(privacy, status);
}

}  // namespace starling::deploy

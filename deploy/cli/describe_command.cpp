#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iostream>
#include <memory>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "actors/swarm/prepare.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/model_summary.hpp"
#include "optimizers/inference/model_loader.hpp"

namespace starling::deploy {

namespace {

struct describe_arguments {
  std::string file;
  override_flags overrides;
};

bool is_model(const std::filesystem::path& file) {
  std::error_code ignored;
  return file.extension() == ".safetensors" || std::filesystem::is_directory(file, ignored);
}

/// Steps on the first examples: what the first one has left behind, and the median time of others.
std::string step_of(const actors::prepared& ready, const strategy::gradient& how) {
  const auto& train = *ready.data.train;
  const auto& work = optimizers::work_of(how);
  const optimizers::stepping_model learned(ready.learned, {work.micro_batches, work.clip});
  const auto rule = optimizers::make_update_rule(how);
  const auto batch = std::min(work.batch, train.size());
  const optimizers::batch examples{std::span(train.inputs).first(batch * train.features),
                                   std::span(train.targets).first(batch)};
  const auto before = resident_bytes();
  const auto first = ready.run.initial.values().first(learned.dimension());
  std::vector<float> parameters(first.begin(), first.end());
  const auto step = [&] {
    rule->step(learned.plain() ? *ready.learned : learned, parameters, first, examples);
  };
  step();
  // A small step fits into pages that the process has already, and the process may even shrink.
  const auto grown = std::max(resident_bytes(), before) - before;
  const std::uint64_t parameter_bytes = parameters.size() * sizeof(float);
  const auto memory = static_cast<double>(std::max(grown, parameter_bytes));
  std::vector<double> seconds;
  constexpr std::size_t steps_max = 25;
  const auto begun = std::chrono::steady_clock::now();
  do {
    const auto start = std::chrono::steady_clock::now();
    step();
    seconds.push_back(seconds_since(start));
  } while (seconds.size() < steps_max && seconds_since(begun) < 2);
  return "a step on " + grouped(batch) + " examples takes " +
         describe(measure::seconds, median(seconds)) + " on one core and " +
         (grown < parameter_bytes ? "at least " : "") + describe(measure::bytes, memory) +
         ", the parameters included\n";
}

/// Throws: invalid_swarm.
int describe_options(const swarm_options& options, const std::string& name) {
  const auto ready = actors::prepare(options, plug_ins_for(options));
  if (!ready.learned) {
    return refuse(name + ": its nodes look for the best point of a function; there is no model");
  }
  std::cout << summary_of(*ready.learned) << '\n'
            << step_of(ready,
                       optimizers::local_optimizer(options.strategy).value_or(strategy::sgd{}));
  return exit_success;
}

int describe_swarm(const describe_arguments& a) {
  const auto overrides = collect_overrides(a.overrides);
  if (!overrides) return refuse(overrides.error());
  const auto file = read_swarm_file(a.file, *overrides);
  if (!file) return refuse(file.error());
  try {
    return describe_options(file->options, a.file);
  } catch (const invalid_swarm& e) {
    return refuse(error_at(*file, e.key(), e.what()));
  }
}

int describe_model(const describe_arguments& a) {
  const auto model = load_model(a.file);
  if (!model) return refuse(model.error());
  std::cout << summary_of(*model->network);
  const auto& units = model->units;
  if (units.differ_by_site()) {
    std::cout << "\nunit factors by site: " << printable(optimizers::describe_sites(units)) << '\n';
  } else if (!units.by_default().empty()) {
    std::cout << "\nunit factors: " << printable(optimizers::describe_factors(units.by_default()))
              << '\n';
  }
  return exit_success;
}

}  // namespace

void add_describe(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("describe", "Show a model's layers and the cost of a training step");
  auto a = std::make_shared<describe_arguments>();
  command->add_option("FILE", a->file, "Swarm file, run directory or `model.safetensors`")
      ->required()
      ->type_name("");
  add_override_flags(*command, a->overrides);
  command->callback(
      [a, &status] { status = is_model(a->file) ? describe_model(*a) : describe_swarm(*a); });
}

}  // namespace starling::deploy

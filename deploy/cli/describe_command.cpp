#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iostream>
#include <memory>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "actors/core/swarm/memory_forecast.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "actors/privacy/private_training.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/inputs/access_log.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/library/model_choice.hpp"
#include "deploy/library/own_host_driver.hpp"
#include "deploy/modules/privacy/privacy_forecast.hpp"
#include "deploy/modules/privacy/privacy_service.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/memory_report.hpp"
#include "deploy/report/model_summary.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/core/machine/memory.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/inference/model_loader.hpp"

namespace starling::deploy {

namespace {

struct describe_arguments {
  std::string file;
  override_flags overrides;
  std::size_t threads = 0;
  std::size_t parameters = 0;
  bool measure = false;
  bool json = false;
  std::optional<std::string> access_log;
};

bool is_model(const std::filesystem::path& file) {
  std::error_code ignored;
  return file.extension() == ".safetensors" || std::filesystem::is_directory(file, ignored) ||
         optimizers::is_checkpoint(file);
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

/// The time of a step, if that needs little memory or `--measure` asks for it.
std::string step_text(swarm_options options, const actors::plug_ins& own,
                      const actors::workload& sizes, bool asked) {
  constexpr double unasked_bytes_max = 256 << 20;
  constexpr double models_in_step = 5;  // the start, its copy, the gradient and two moments
  const double bytes = models_in_step * sizeof(float) * static_cast<double>(sizes.parameters) +
                       sizes.step.stored + sizes.step.scratch;
  if (bytes > unasked_bytes_max && !asked) {
    return "--measure times a training step, which needs up to " +
           optimizers::byte_size_text(static_cast<std::uint64_t>(std::min(bytes, 1e18))) + '\n';
  }
  std::visit(
      [](auto& how) {  // the step is the processor's, and this machine may have no device
        if constexpr (requires { how.work.device; }) how.work.device = strategy::device::cpu;
      },
      options.strategy);
  return step_of(actors::prepare(options, own),
                 optimizers::local_optimizer(options.strategy).value_or(strategy::sgd{}));
}

/// Throws: invalid_swarm.
int describe_options(swarm_options options, const describe_arguments& a) {
  // `starling run` would save in its folder, which takes memory too.
  if (auto& saving = options.checkpoint; saving.automatic && saving.path.empty())
    saving.path = "checkpoint";
  auto own = plug_ins_for(options);
  choose_ledger(options, {}, own);
  auto forecast =
      actors::forecast_memory(options, own,
                              {.threads = a.threads > 0 ? a.threads : optimizers::usable_cores(),
                               .client_parameters = a.parameters});
  const auto learned = forecast.known.learned;
  if (a.measure && !learned) return refuse("--measure: " + a.file + " has no model to train here");
  if (a.measure && forecast.known.run.reinforcement)
    return refuse("--measure times a step on examples, and " + a.file + " learns from reward");
  if (a.measure && options.split.enabled())
    return refuse("--measure times the whole model; `starling bench scaling` times stages");
  print_warnings(forecast.warnings);
  auto& run = forecast.known.run;
  if (options.privacy.enabled()) actors::open_privacy_account(run, own);
  const auto privacy = forecast_privacy(run);
  print_warnings(privacy.warnings);
  if (a.json) {
    auto json = memory_json(forecast);
    if (run.privacy) {
      json.insert(json.find('{') + 1,
                  "\"privacy\": " + privacy_json(run.privacy->forecast()) + ',');
    }
    std::cout << json << '\n' << std::flush;
    return std::cout ? exit_success : exit_failed;
  }
  std::string text;
  if (run.reinforcement || options.split.enabled()) {
    text = summary_of(*learned) + '\n';
  } else if (learned) {
    forecast.known.data = {};  // a step loads them again
    text = summary_of(*learned) + '\n' + step_text(options, own, forecast.sizes, a.measure) + '\n';
  }
  if (run.privacy) text += printable(privacy.plan) + "\n\n";
  std::cout << text << memory_text(forecast) << std::flush;
  return std::cout ? exit_success : exit_failed;
}

int describe_swarm(const describe_arguments& a) {
  const auto file = read_command_swarm(a.file, a.overrides);
  if (!file) return refuse(file.error());
  const auto unlogged = log_access_of_swarm(a.access_log, a.file, file->options, "load");
  if (!unlogged.empty()) return refuse(unlogged);
  try {
    return describe_options(file->options, a);
  } catch (const invalid_swarm& e) {
    return refuse(error_at(*file, e.key(), e.what()));
  }
}

int describe_model(const describe_arguments& a) {
  if (a.access_log) return refuse("--access-log: a model is described without its data");
  if (a.json || a.measure || a.threads > 0 || a.parameters > 0) {
    return refuse("--json, --measure, --threads and --parameters need a swarm file, and " + a.file +
                  " is a model");
  }
  const auto model = load_model(a.file, {}, model_use::describe);
  if (!model) return refuse(model.error());
  std::cout << summary_of(*model->network);
  if (!model->privacy.empty()) std::cout << "\nprivacy: " << printable(model->privacy) << '\n';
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
      program.add_subcommand("describe", "Show a model's layers and the memory that a swarm needs");
  auto a = std::make_shared<describe_arguments>();
  command->add_option("FILE", a->file, "Swarm file, run folder, `model.safetensors` or checkpoint")
      ->required()
      ->type_name("");
  add_override_flags(*command, a->overrides);
  command
      ->add_option("--threads", a->threads,
                   "Estimate for this many threads in each process. Default: one per core")
      ->type_name("N")
      ->check(whole_number(0, 1024));
  command
      ->add_option("--parameters", a->parameters,
                   "Estimate for members that bring their own model of this many parameters")
      ->type_name("N")
      ->check(whole_number(1, 1'000'000'000'000));
  command->add_flag("--json", a->json, "Print only the memory estimate, as JSON");
  command
      ->add_flag("--measure", a->measure,
                 "Time a training step even if it needs more than 256 MiB of memory")
      ->excludes("--json");
  add_access_log_flag(*command, a->access_log);
  command->callback(
      [a, &status] { status = is_model(a->file) ? describe_model(*a) : describe_swarm(*a); });
}

}  // namespace starling::deploy

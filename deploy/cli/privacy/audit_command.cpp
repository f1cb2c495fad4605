#include "deploy/cli/privacy/audit_command.hpp"

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <memory>
#include <numeric>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/inputs/access_log.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "messages/text/number_format.hpp"
#include "optimizers/privacy/accounting/gaussian_steps.hpp"
#include "optimizers/privacy/audit/canary_audit.hpp"

namespace starling::deploy {

namespace {

struct canary_audit_arguments {
  std::string file;
  override_flags overrides;
  std::size_t canaries = optimizers::canary_audit_options{}.canaries;
  double noise_scale = 1;
  bool json = false;
  std::optional<std::string> access_log;
};

/// Trains one node on all training rows, with all of the noise. Throws: invalid_swarm.
optimizers::canary_audit_result audit_prepared(const actors::prepared& ready,
                                               const canary_audit_arguments& a) {
  const auto& options = ready.run.options;
  const auto how = actors::gradient_strategy(options);
  if (!how || !ready.learned || !ready.data.train || ready.data.train->size() == 0) {
    throw invalid_swarm("data", "the audit needs a gradient strategy and training rows");
  }
  std::vector<std::uint32_t> rows(ready.data.train->size());
  std::iota(rows.begin(), rows.end(), std::uint32_t{0});
  const auto& account = *ready.run.privacy;
  optimizers::private_options privacy{
      .clip = options.privacy.clip,
      .noise_multiplier = a.noise_scale * account.planned().round.noise,
      .sample_rate = options.privacy.sample_rate,
      .samples = {rows.size()}};
  const auto key = account.key_for({0});
  std::ranges::copy(key.bytes(), privacy.key.begin());
  const messages::tensor start(ready.run.initial.values().first(ready.learned->dimension()));
  return optimizers::run_canary_audit(
      *how, {ready.learned, {ready.data.train, std::move(rows)}, nullptr, start},
      std::move(privacy),
      {.rounds = account.last_round(),
       .canaries = a.canaries,
       .delta = options.privacy.delta,
       .seed = options.seed});
}

int print_canary_audit(const optimizers::canary_audit_result& result, double claimed, bool json) {
  using messages::grouped;
  const auto& [canaries, guesses, correct] = result.outcome;
  const bool refuted = result.epsilon_lower_bound > claimed;
  if (json) {
    std::cout << "{\"epsilon_lower_bound\": " << optimizers::exact_text(result.epsilon_lower_bound)
              << ", \"epsilon\": " << optimizers::exact_text(claimed)
              << ", \"refuted\": " << (refuted ? "true" : "false") << ", \"canaries\": " << canaries
              << ", \"guesses\": " << guesses << ", \"correct\": " << correct << "}\n";
  } else {
    std::cout << grouped(correct) << " of " << grouped(guesses) << " guesses about "
              << grouped(canaries) << " canaries were correct\nepsilon is at least "
              << messages::fixed(result.epsilon_lower_bound, 3)
              << " with 95 % confidence; the claimed " << messages::fixed(claimed, 3) << " is "
              << (refuted ? "refuted" : "not refuted") << '\n';
  }
  std::cout << std::flush;
  return std::cout && !refuted ? exit_success : exit_failed;
}

int audit_swarm_file(const canary_audit_arguments& a) {
  if (!(a.noise_scale >= 0.01 && a.noise_scale <= 1)) {
    return refuse("--noise-scale: expected a number from 0.01 to 1");
  }
  const auto file = read_command_swarm(a.file, a.overrides);
  if (!file) return refuse(file.error());
  try {
    auto options = file->options;
    if (!options.privacy.protects_rows()) {
      throw invalid_swarm(options.privacy.enabled() ? "privacy.unit" : "privacy.epsilon",
                          "the audit tests row-level privacy: it needs privacy.epsilon above 0, "
                          "and privacy.unit row");
    }
    const auto unlogged = log_access_of_swarm(a.access_log, a.file, options, "train");
    if (!unlogged.empty()) return refuse(unlogged);
    options.privacy.ledger.clear();  // the audit publishes no update and no model
    const auto ready = actors::prepare(options, plug_ins_for(options));
    const auto result = audit_prepared(ready, a);
    return print_canary_audit(result, ready.run.privacy->forecast().epsilon, a.json);
  } catch (const invalid_swarm& e) {
    return refuse(error_at(*file, e.key(), e.what()));
  } catch (const std::invalid_argument& e) {
    return refuse(e.what());
  }
}

}  // namespace

void add_privacy_audit(CLI::App& privacy, int& status) {
  auto* command = privacy.add_subcommand(
      "audit", "Train once with canaries, and compare a lower bound on epsilon with the claim");
  auto a = std::make_shared<canary_audit_arguments>();
  command->add_option("FILE", a->file, "Swarm file with a `privacy` section")
      ->required()
      ->type_name("");
  add_override_flags(*command, a->overrides);
  command
      ->add_option("--canaries", a->canaries,
                   "Number of canaries, at most one per parameter. Default: 10000")
      ->type_name("N")
      ->check(whole_number(2, 1'000'000));
  command
      ->add_option("--noise-scale", a->noise_scale,
                   "Add only this fraction of the noise, to check that the audit notices")
      ->type_name("X");
  command->add_flag("--json", a->json, "Print the result as JSON");
  add_access_log_flag(*command, a->access_log);
  command->callback([a, &status] { status = audit_swarm_file(*a); });
}

}  // namespace starling::deploy

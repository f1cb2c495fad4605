#include <doctest/doctest.h>

#include <algorithm>
#include <map>

#include "deploy/config/key.hpp"

using namespace starling;

// Release 0.3.0 had a list for each question. Its answers hold for every key that it had.

namespace {

bool has_word(const std::string& words, const std::string& word) {
  return (' ' + words + ' ').find(' ' + word + ' ') != std::string::npos;
}

/// A plan can set `strategy.personal` and `data.where` since then.
bool is_later(const deploy::key& one) {
  return one.section == "script" || one.section == "split" ||
         has_word(
             "swarm.starting_model evaluation.keep_every "
             "swarm.edition data.reader hosts.prefer_swarm_model rounds.wait_for_emulation "
             "data.name data.where rounds.monitor rounds.monitor_mode strategy.personal "
             "secure_aggregation.wide_statistics rounds.work_max aggregation.threat "
             "aggregation.derive_radius exchange.flush exchange.send_ahead hosts.through_root "
             "hosts.continue_with hosts.sparse checkpoint.automatic topology.neighbours "
             "objective.command objective.variables objective.constraints objective.evaluations "
             "objective.time_limit objective.target objective.shared data.group "
             "data.validation_fraction data.detect_regression strategy.scale_batch "
             "evaluation.validate checkpoint.interval data.person data.non_identifying "
             "strategy.scale_decay radio.shared_medium",
             one.path);
}

bool was_submittable(const deploy::key& one) {
  static const std::map<std::string, std::string> by_section{
      {"swarm", "nodes seed"},
      {"topology", "kind fanout pull adaptive layers branching rows columns degree"},
      {"rounds",
       "max mode quorum deadline deadlines_missed_max sample until_loss_below until_accuracy "
       "patience min_delta staleness_max staleness_exponent buffer mixing deadline_deviations "
       "fedbuff"},
      {"coordination", "mode byzantine wait"},
      {"model", "kind recompute stack precision layers hidden"},
      {"strategy",
       "kind learning_rate mu momentum beta1 beta2 epsilon weight_decay batch local_steps "
       "local_epochs micro_batches clip trainable class_weights schedule step_size gamma t_max "
       "eta_min warmup_rounds alpha local_steps_max"},
      {"data",
       "kind length vocabulary side colour label test_fraction regression scale columns given "
       "variables shape"},
      {"aggregation",
       "rule byzantine chosen byzantine_ratio before bucket norm_max iterations smoothing radius "
       "coordinates filter trusted detect"},
      {"aggregation.weights", "samples staleness reputation topology"},
      {"aggregation.reputation", "enabled quarantine_below parole forgetting"},
      {"aggregation.by_loss", "drop examples step penalty leave_one_out"},
      {"server", "kind learning_rate momentum beta1 beta2 epsilon every_level"},
      {"exchange", "fragments overlap shards compression compression_down"},
      {"secure_aggregation", "enabled bucket_size threshold colluders range"},
      {"privacy",
       "epsilon delta unit clip clip_quantile sample_rate rows noise_multiplier shared_noise "
       "classes columns"},
      {"adversaries", "count attack nodes from_round claims scale"},
      {"checkpoint", "every"},
      {"evaluation", "every samples threshold positive alone"},
      {"program", "noise"}};
  return by_section.contains(one.section) && has_word(by_section.at(one.section), one.name);
}

bool was_harmless(const deploy::key& one) {
  return !one.is_place() && one.name != "command" && !one.path.starts_with("radio.") &&
         !has_word("hosts privacy compliance", one.section);
}

bool left_trajectory(const deploy::key& one) {
  return (one.section == "program" && one.is_place()) ||
         has_word("radio checkpoint compliance evaluation hosts supervision", one.section) ||
         has_word(
             "strategy.device rounds.max rounds.until_loss_below rounds.until_accuracy "
             "rounds.patience rounds.min_delta "
             "aggregation.threads aggregation.reputation.path rounds.until_return",
             one.path);
}

bool was_binding(const deploy::key& one) {
  const std::vector<std::string> starts{"swarm.",
                                        "topology.",
                                        "coordination.mode",
                                        "coordination.byzantine",
                                        "objective.",
                                        "model.",
                                        "aggregation.",
                                        "server.",
                                        "exchange.fragments",
                                        "secure_aggregation.",
                                        "privacy.",
                                        "rounds.mode",
                                        "rounds.sample",
                                        "strategy.personal",
                                        "strategy.trainable"};
  return !left_trajectory(one) && one.is_everywhere_alike() &&
         std::ranges::any_of(starts,
                             [&](const auto& start) { return one.path.starts_with(start); });
}

bool took_effect_in_programs(const deploy::key& one) {
  if (one.section == "hosts")
    return !has_word("compression bandwidth buffer_max keep_majority peers_max agree_on_model",
                     one.name);
  return has_word("program swarm links links.emulate checkpoint", one.section) ||
         has_word(
             "topology.kind data.kind privacy.ledger rounds.deadline secure_aggregation.enabled "
             "data.path data.columns data.mapping "
             "data.separator data.decimal data.header data.encoding data.sheet",
             one.path);
}

}  // namespace

TEST_CASE("key traits: every key has the answers of release 0.3.0") {
  for (const auto& one : deploy::library_keys()) {
    if (is_later(one)) continue;
    CAPTURE(one.path);
    CHECK(one.is_set_by(deploy::set_by::plan) ==
          (was_submittable(one) ||
           has_word("hosts.return_within hosts.agree_on_model", one.path)));  // since then
    CHECK(one.is_set_by(deploy::set_by::request) == was_harmless(one));
    CHECK((one.holds == deploy::hold::free) == left_trajectory(one));
    CHECK((one.holds == deploy::hold::all_hosts) == was_binding(one));
    CHECK((one.applies_to == deploy::scope::programs_too) ==
          (took_effect_in_programs(one) || one.section == "compliance"));  // since then
  }
}

TEST_CASE("key traits: a plan sets no path, no key of radios, and of hosts only their life cycle") {
  for (const auto& one : deploy::library_keys()) {
    if (has_word("hosts.continue_with hosts.return_within hosts.agree_on_model", one.path))
      continue;
    if (one.is_place() || one.path.starts_with("hosts") || one.path.starts_with("radio") ||
        one.name.starts_with("danger"))
      CHECK_MESSAGE(!one.is_set_by(deploy::set_by::plan), one.path);
  }
}

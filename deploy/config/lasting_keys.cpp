#include "deploy/config/lasting_keys.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

#include "deploy/config/retired_keys.hpp"

namespace starling::deploy {
namespace {

struct named_section {
  std::string_view path, names;
};

/// Never changed: the hashes in checkpoints are made from them.
constexpr std::array<named_section, 23> first_keys{{
    {"swarm", "name nodes seed"},
    {"topology", "kind fanout pull adaptive layers branching rows columns degree file"},
    {"rounds",
     "max mode quorum deadline deadlines_missed_max sample until_loss_below "
     "until_accuracy staleness_max staleness_exponent buffer mixing "
     "deadline_deviations"},
    {"coordination", "mode byzantine wait"},
    {"objective", "kind name dimension low high path optimum width examples bounds"},
    {"model", "kind layers hidden"},
    {"strategy",
     "kind learning_rate mu momentum beta1 beta2 epsilon weight_decay batch local_steps "
     "local_epochs particles variant neighbourhood informants inertia "
     "inertia_end inertia_steps attraction velocity_max randomness "
     "randomness_decay attractiveness absorption distance_unit local_search "
     "pheromone_weight distance_weight evaporation exploitation "
     "local_evaporation elitists ranks candidates weight crossover step limit "
     "generations"},
    {"data", "kind samples side path inputs labels label test_fraction regression"},
    {"data.partition", "kind alpha labels"},
    {"aggregation",
     "rule byzantine chosen byzantine_ratio before bucket norm_max iterations "
     "smoothing radius coordinates filter trusted threads changes name detect"},
    {"aggregation.verify", "best share"},
    {"aggregation.weights", "samples staleness reputation topology"},
    {"aggregation.reputation", "enabled quarantine_below parole forgetting path"},
    {"adversaries",
     "count attack scale pure population evaluations step target warmup "
     "direction trigger label share"},
    {"links", "kind"},
    {"links.emulate", "loss duplicate reorder latency jitter bandwidth partitions"},
    {"population", "spawn retire move"},
    {"checkpoint", "every path key"},
    {"faults", "absent work slow slow_factor absences crashes"},
    {"evaluation", "every samples"},
    {"supervision", "restarts_max window"},
    {"heartbeat", "interval"},
    {"hosts",
     "list start_within finish_within heartbeat silence_max queue_max "
     "compression bandwidth beacon policy ask_gateway keep_majority"},
}};

/// Never changed: with `first_keys`, those whose defaults are in the hash of `training.json`.
constexpr std::array<named_section, 19> later_hashed_keys{{
    {"adversaries", "in_bucket in_every_draw"},
    {"aggregation.by_loss", "drop examples leave_one_out penalty step"},
    {"checkpoint", "passphrase"},
    {"compliance", "encrypt key log_access passphrase retention_days"},
    {"data",
     "arrays colour columns decimal encoding given header length scale separator sheet "
     "tokenizer vocabulary"},
    {"data.partition", "classes examples"},
    {"environment", "arena count evaluation_steps id kind max_steps side slip"},
    {"evaluation", "positive threshold"},
    {"exchange", "compression compression_down fragments overlap shards"},
    {"hosts", "ban_after bans buffer_max peers_max return_within"},
    {"model", "embedder folder lora path precision recompute stack"},
    {"privacy",
     "classes clip clip_quantile columns danger_seeded_noise delta epsilon ledger "
     "noise_multiplier public_test_set rows sample_rate shared_noise unit"},
    {"program", "approvals file hash log noise policy"},
    {"radio", "agents images key megahertz region speed"},
    {"radio.mqtt", "ca_file cert_file key_file password_file user"},
    {"rounds", "fedbuff min_delta patience until_return"},
    {"secure_aggregation", "bucket_size colluders enabled range threshold"},
    {"server", "beta1 beta2 epsilon every_level kind learning_rate momentum"},
    {"strategy",
     "alpha answer_within blocks class_weights clip clip_range command context device discount"
     " ditto entropy episodes epochs eta_min exploration exploration_steps gamma "
     "gradient_steps heads hidden_layers lambda local_steps_max micro_batches personal "
     "replay_size schedule sharded step_size t_max target_interval target_return trainable "
     "value_weight warmup_rounds width"},
}};

std::vector<std::string> paths_in(std::span<const named_section> listed_sections) {
  std::vector<std::string> all;
  for (const auto& [path, names] : listed_sections) {
    for (std::string_view rest = names; !rest.empty();) {
      const std::size_t end = std::min(rest.find(' '), rest.size());
      all.push_back(std::string(path) + '.' + std::string(rest.substr(0, end)));
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
  }
  return all;
}

const std::vector<std::string>& first_paths() {
  static const auto paths = paths_in(first_keys);
  return paths;
}

}  // namespace

bool was_there_first(const key& one) {
  return std::ranges::find(first_paths(), one.path) != first_paths().end();
}

bool holds_default(const key& one, const swarm_options& options) {
  if (one.path == edition_path) return true;
  if (one.required) return false;
  const key* chooser = one.chooses() || one.chooser.empty() ? nullptr : find_key(one.chooser);
  const std::string kind = chooser == nullptr ? "" : chooser->write(options).value_or("");
  const auto given = std::ranges::find(one.defaults, kind, &key::kind_default::kind);
  return given != one.defaults.end() && given->value == one.write(options);
}

std::vector<const key*> lasting_keys(const swarm_options& options) {
  std::vector<const key*> all;
  for (const auto& path : first_paths()) {
    const key* one = find_key(path);
    if (one != nullptr && one->belongs(options)) all.push_back(one);
  }
  for (const key& one : keys()) {
    if (!was_there_first(one) && one.belongs(options) && !holds_default(one, options))
      all.push_back(&one);
  }
  return all;
}

bool is_unused_addition(const key& one, const swarm_options& options) {
  static const auto additions = [] {
    std::set<std::string> paths;
    for (const key& own : library_keys()) {
      if (!was_there_first(own)) paths.insert(own.path);
    }
    for (const auto& path : paths_in(later_hashed_keys)) paths.erase(path);
    return paths;
  }();
  const bool new_for_kind = one.path == "strategy.personal" &&
                            std::holds_alternative<strategy::process>(options.strategy);
  return (new_for_kind || additions.contains(one.path)) && holds_default(one, options);
}

}  // namespace starling::deploy

#include "deploy/config/table_defaults.hpp"

#include <algorithm>
#include <array>

#include "deploy/config/combinations.hpp"
#include "optimizers/core/data/member_paths.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::deploy {

namespace {

bool states_key(const swarm_options& o, std::string_view path) {
  return std::ranges::count(o.defaults.stated_keys, path) > 0;
}

bool has_small_model(const swarm_options& o, swarm_use use) {
  return !use.own_model && !o.own.contains("model") &&
         (std::holds_alternative<model::mlp>(o.model) ||
          std::holds_alternative<model::linear>(o.model) ||
          std::holds_alternative<model::softmax>(o.model));
}

const dataset::csv& table_in(const swarm_options& o) {
  return std::get<dataset::csv>(o.data);
}

bool is_current(const swarm_options& o) {
  return o.defaults.set == default_set::current;
}

/// The library makes examples of a table, by a schema that its rows decide.
bool makes_examples(const swarm_options& o, swarm_use use) {
  return std::holds_alternative<dataset::csv>(o.data) && !o.own.contains("data") && !use.own_data &&
         use.has_rounds && !use.searches && !o.program.enabled() && !o.script.enabled() &&
         !o.split.enabled() && !o.privacy.enabled();
}

bool has_gradient_learners(const swarm_options& o) {
  return std::holds_alternative<objective::none>(o.objective) &&
         optimizers::local_optimizer(o.strategy);
}

/// The model that such a run continues had the base values, unless its file named edition 2.
bool keeps_stored_model(const swarm_options& o) {
  return is_current(o) && o.defaults.named_edition != 2 && has_earlier_reader(o);
}

/// Release 0.5.0 had no defaults for a table with boards, or in a search.
bool is_new_on_table(const swarm_options& o, swarm_use use) {
  return is_current(o) && makes_examples(o, use) && !has_earlier_reader(o);
}

}  // namespace

reader_version stated_reader(const swarm_options& o) {
  const auto reader = optimizers::reader_of(o.data);
  const bool is_default =
      reader == reader_version::v3 &&
      std::ranges::contains(o.defaults.applied, "data.reader", &applied_default::key);
  return is_default ? reader_version::unspecified : reader;
}

bool has_earlier_reader(const swarm_options& o) {
  const auto reader = optimizers::reader_of(o.data);
  return reader == reader_version::v1 || reader == reader_version::v2;
}

bool learns_from_table(const swarm_options& o, swarm_use use) {
  return makes_examples(o, use) && has_gradient_learners(o) && o.radio.agents.empty();
}

bool trains_on_table(const swarm_options& o, swarm_use use) {
  if (!is_current(o)) return learns_from_table(o, use);
  const bool is_table = std::holds_alternative<dataset::csv>(o.data) ||
                        std::holds_alternative<dataset::sentences>(o.data);
  return is_table && use.has_rounds && !o.program.enabled();
}

bool may_choose_split(const swarm_options& o, swarm_use use) {
  if (learns_from_table(o, use)) return !keeps_stored_model(o);
  return is_new_on_table(o, use) && has_gradient_learners(o);
}

bool may_count_nodes(const swarm_options& o, swarm_use use) {
  if (!o.hosts.list.empty())
    return std::ranges::any_of(o.hosts.list, [](const auto& host) { return host.nodes > 0; });
  if (!learns_from_table(o, use) || !o.data_name.empty()) return false;
  // These ask for a simulated swarm on one table.
  return !optimizers::member_tables(table_in(o).path, 1).empty() ||
         std::ranges::all_of(
             std::array{"data.partition.*", "adversaries.*", "faults.*", "aggregation.*",
                        "topology.*", "secure_aggregation.*", "population.*", "coordination.*"},
             [&](const char* keys) { return keys_set(o, keys).empty(); });
}

std::string counted_nodes(const swarm_options& o) {
  constexpr std::size_t numbered_max = 4'096;
  std::size_t nodes = 0;
  for (const auto& host : o.hosts.list) nodes += host.nodes;
  if (o.hosts.list.empty() && !table_in(o).in_memory) {
    for (const auto& table : optimizers::member_tables(table_in(o).path, numbered_max)) {
      if (std::error_code unknown; !exists(table.path, unknown)) break;
      ++nodes;
    }
  }
  return std::to_string(std::clamp<std::size_t>(nodes, 1, 1'000'000));
}

bool may_validate(const swarm_options& o, swarm_use use) {
  if (!may_choose_split(o, use)) return false;
  const auto how = optimizers::local_optimizer(o.strategy);
  const auto& work = optimizers::work_of(*how);
  return work.personal.empty() && work.ditto == 0 && table_in(o).test_fraction < 0.8;
}

bool may_detect_regression(const swarm_options& o, swarm_use use) {
  const bool searches_weights =
      is_new_on_table(o, use) && std::holds_alternative<objective::training_loss>(o.objective);
  return (may_choose_split(o, use) || searches_weights) && !states_key(o, "data.regression") &&
         !table_in(o).regression && !std::holds_alternative<model::softmax>(o.model);
}

bool may_choose_topology(const swarm_options& o, swarm_use use) {
  return learns_from_table(o, use) && !use.own_topology && !o.own.contains("topology") &&
         keys_set(o, "topology.*").empty() && o.rounds.mode == round_mode::synchronous &&
         !o.hosts.sparse && o.hosts.peers_max == 0;
}

std::string topology_for_table(const swarm_options& o) {
  constexpr std::size_t mesh_max = 16;
  return o.nodes <= mesh_max || o.coordination.mode == coordination_mode::vote ? "mesh" : "star";
}

bool may_choose_layers(const swarm_options& o, swarm_use use) {
  return learns_from_table(o, use) && has_small_model(o, use) && !keeps_stored_model(o) &&
         std::holds_alternative<model::mlp>(o.model);
}

bool may_choose_activation(const swarm_options& o, swarm_use use) {
  return may_choose_layers(o, use) && !states_key(o, "model.layers");
}

bool may_choose_optimizer(const swarm_options& o, swarm_use use) {
  return learns_from_table(o, use) && has_small_model(o, use) && !use.own_optimizer &&
         !o.own.contains("strategy") && !states_key(o, "strategy.momentum");
}

bool has_chosen_optimizer(const swarm_options& o, swarm_use use) {
  return learns_from_table(o, use) &&
         std::ranges::count(o.defaults.applied, "strategy.kind", &applied_default::key) > 0;
}

bool may_scale_decay(const swarm_options& o, swarm_use use) {
  return has_chosen_optimizer(o, use) && !states_key(o, "strategy.weight_decay") &&
         !states_key(o, "strategy.learning_rate");
}

bool may_scale_batch(const swarm_options& o, swarm_use use) {
  return has_chosen_optimizer(o, use) && !states_key(o, "strategy.batch");
}

bool may_choose_length(const swarm_options& o, swarm_use use) {
  return learns_from_table(o, use) && table_in(o).validation_fraction > 0 &&
         o.rounds.max >= round_options().max && o.evaluation.every > 0;
}

}  // namespace starling::deploy

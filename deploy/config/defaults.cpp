#include "deploy/config/defaults.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "deploy/config/combinations.hpp"
#include "deploy/config/lasting_keys.hpp"
#include "deploy/config/table_defaults.hpp"
#include "deploy/config/workloads.hpp"
#include "messages/assertion.hpp"
#include "optimizers/core/models/layer_keywords.hpp"

namespace starling::deploy {
namespace {

bool is_search(const swarm_options& o, swarm_use use) {
  return use.searches || !keys_set(o, "objective.kind").empty();
}

bool is_stated(const swarm_options& o, const std::string& section) {
  const auto& stated = o.defaults.stated_sections;
  return std::ranges::count(stated, section) + std::ranges::count(stated, "") > 0;
}

bool has_no_optimizer(const swarm_options& o, swarm_use use) {
  return !use.own_optimizer && !is_stated(o, "strategy") && keys_set(o, "strategy.*").empty() &&
         std::ranges::count(o.defaults.stated_keys, "strategy.kind") == 0;
}

bool needs_shared_search(const swarm_options& o, swarm_use /*use*/) {
  return o.needs_shared_search();
}

bool may_share_search(const swarm_options& o, swarm_use use) {
  constexpr std::size_t dimension_max = 1'000;
  constexpr std::size_t workers_max = 4'096;
  const auto* function = std::get_if<objective::function>(&o.objective);
  const bool is_own = use.searches || o.own.contains("objective");
  const bool has_population = strategy::as<strategy::swarm>(o.strategy) &&
                              !std::holds_alternative<strategy::ant_colony>(o.strategy);
  // The default topology also asks for islands, if it is stated.
  const bool names_topology =
      is_stated(o, "topology") || std::ranges::count(o.defaults.stated_keys, "topology.kind") > 0;
  if (names_topology && !std::holds_alternative<topology::star>(o.topology)) return false;
  return (is_own ? use.dimension <= dimension_max
                 : function != nullptr && function->dimension <= dimension_max) &&
         (has_population || has_no_optimizer(o, use)) && !use.own_optimizer &&
         !o.own.contains("strategy") && !use.own_topology && !use.own_defence &&
         o.nodes <= workers_max && o.data_name.empty() && actors::key_for_islands(o) == nullptr;
}

bool is_shared_without_optimizer(const swarm_options& o, swarm_use use) {
  return o.has_shared_search() && has_no_optimizer(o, use);
}

bool has_budget(const swarm_options& o, swarm_use /*use*/) {
  return o.search.evaluations > 0;
}

bool has_rounds_between_hosts(const swarm_options& o, swarm_use use) {
  return !o.hosts.list.empty() && !o.program.enabled() && !o.split.enabled() && use.has_rounds;
}

/// Release 0.5.0 let programs, split models and calls wait only for a minute.
bool waits_for_hosts(const swarm_options& o, swarm_use use) {
  return o.defaults.set == default_set::current ? !o.hosts.list.empty()
                                                : has_rounds_between_hosts(o, use);
}

/// A federated program needs every site, and for calls the coordinator's program decides.
bool has_majority_rule(const swarm_options& o, swarm_use use) {
  return waits_for_hosts(o, use) && use.has_rounds && !o.program.enabled();
}

/// A shared search has one point without the key. Release 0.5.0 withheld it from further runs.
bool has_models_between_hosts(const swarm_options& o, swarm_use use) {
  if (!has_rounds_between_hosts(o, use) || o.has_shared_search()) return false;
  return o.defaults.set == default_set::current ||
         (!is_search(o, use) && keys_set(o, "strategy.personal").empty() && !o.privacy.enabled() &&
          !o.secure_aggregation.enabled);
}

bool hosts_agree_on_model(const swarm_options& o, swarm_use use) {
  return has_rounds_between_hosts(o, use) && o.hosts.agree_on_model;
}

bool is_large_plain_star(const swarm_options& o, swarm_use use) {
  constexpr std::size_t fully_connected_max = 32;
  const auto is_plain = [](const host_options& host) {
    return !host.is_seat() && host.membership.empty() && host.gateway.empty();
  };
  return has_rounds_between_hosts(o, use) && o.hosts.list.size() > fully_connected_max &&
         (std::holds_alternative<topology::star>(o.topology) || o.has_shared_search()) &&
         !o.own.contains("topology") && !use.own_topology && o.hosts.backup_roots.empty() &&
         o.population.move.empty() && std::ranges::all_of(o.hosts.list, is_plain);
}

/// Release 0.5.0 saved fewer runs, and a server has stored the hash of their values.
bool saves_state(const swarm_options& o, swarm_use use) {
  const auto& c = o.checkpoint;
  if (o.defaults.set == default_set::current) {
    const auto workload = workload_kind_of(o);
    return use.has_rounds && !is_excepted(workload, life_guarantee::start) &&
           (!is_excepted(workload, life_guarantee::save) || c.every > 0);
  }
  const bool is_sealed = !c.key.empty() || !c.passphrase.empty() || o.compliance.encrypt;
  if (o.has_shared_search() && !c.path.empty()) return true;
  return has_rounds_between_hosts(o, use) && (is_sealed || !o.privacy.protects_members());
}

bool is_large_plain_swarm(const swarm_options& o, swarm_use use) {
  constexpr std::size_t fully_connected_max = 16;
  const auto is_plain = [](const host_options& host) {
    return !host.is_seat() && host.membership.empty() && host.gateway.empty() && host.nodes > 0;
  };
  return has_rounds_between_hosts(o, use) && o.hosts.list.size() > fully_connected_max &&
         !o.own.contains("topology") && !use.own_topology && o.hosts.needs_majority() &&
         o.hosts.peers_max == 0 && o.population.move.empty() && !o.has_shared_search() &&
         std::ranges::all_of(o.hosts.list, is_plain);
}

bool is_large_gossip(const swarm_options& o, swarm_use use) {
  const auto* gossip = std::get_if<topology::gossip>(&o.topology);
  return gossip != nullptr && !gossip->pull && !gossip->adaptive && gossip->fanout <= 6 &&
         is_large_plain_swarm(o, use);
}

bool has_few_neighbours(const swarm_options& o, swarm_use use) {
  const auto* gossip = std::get_if<topology::gossip>(&o.topology);
  return is_large_plain_swarm(o, use) &&
         (gossip != nullptr ? gossip->neighbours > 0
                            : std::holds_alternative<topology::ring>(o.topology));
}

/// Decided by the options alone, because a host without clients must come to the same value.
bool may_have_running_statistics(const swarm_options& o) {
  if (const auto* network = std::get_if<model::network>(&o.model)) {
    return optimizers::has_layer(network->stack, optimizers::layer_keyword::batch_norm);
  }
  return keys_set(o, "model.*").empty() || o.own.contains("model") ||
         std::holds_alternative<model::torchscript>(o.model) ||
         std::holds_alternative<strategy::process>(o.strategy);
}

/// With a script, or in one process, `auto` is true already. A printed file of edition 1 keeps its
/// value, because hosts of release 0.5.0 may be running it.
bool needs_wide_statistics(const swarm_options& o, swarm_use use) {
  return has_rounds_between_hosts(o, use) && o.secure_aggregation.enabled && !o.privacy.enabled() &&
         !o.script.enabled() && may_have_running_statistics(o) && o.defaults.named_edition != 1;
}

bool has_emulated_delays(const swarm_options& o, swarm_use use) {
  return use.has_rounds && !o.program.enabled() && !o.has_shared_search() &&
         o.rounds.has_default_deadline() && (o.emulates_delays() || use.own_links);
}

bool overlaps_in_new_run(const swarm_options& o, swarm_use /*use*/) {
  return o.exchange.overlap && o.defaults.set == default_set::current;
}

bool attaches_script(const swarm_options& o, swarm_use /*use*/) {
  return o.script.enabled() && !o.split.enabled();
}

bool emulates_several_lora_agents(const swarm_options& o, swarm_use /*use*/) {
  return std::ranges::count_if(o.radio.agents, &agent_options::is_emulated_lora) > 1;
}

enum class row_kind : unsigned char {
  usual,
  always,  ///< Every set of defaults has it, and a struct's base value does not prevent it.
  forced,  ///< In the current set, it also replaces a stated base value.
};

struct default_row {
  const char* path;
  const char* value;  ///< As in a swarm file.
  /// False wherever the value would be rejected. It sees the values of the rows above it.
  bool (*suits)(const swarm_options&, swarm_use);
  const char* where;
  /// Computes the value, which `value` then describes.
  std::string (*compute)(const swarm_options&) = nullptr;
  row_kind kind = row_kind::usual;
};

constexpr default_row always(default_row row) {
  row.kind = row_kind::always;
  return row;
}
constexpr default_row forced(default_row row) {
  row.kind = row_kind::forced;
  return row;
}
/// It gives hashes and greetings the value that release 0.5.0 has for the only behaviour left.
constexpr default_row retired(const char* path, bool (*suits)(const swarm_options&, swarm_use)) {
  return forced({path, "true", suits, ""});
}

constexpr const char* with_adamw = "With that optimizer";
constexpr const char* with_length =
    "For a table with validation rows, unless `rounds.max` is below 100";

/// Stored runs depend on these rows. One that changes keeps its result for the earlier sets.
constexpr std::array default_rows{
    default_row{"swarm.nodes", "counted", may_count_nodes,
                "The nodes of `hosts.list`; or for a table, one for each file, unless keys such as "
                "`data.partition` divide a single one",
                counted_nodes},
    forced({"data.reader", "3", trains_on_table,
            "In any training on a table or on sentences, also in place of `auto`"}),
    default_row{"data.test_fraction", "0.1", may_choose_split, "For a table, also with boards"},
    default_row{"data.validation_fraction", "0.1", may_validate,
                "For a table, also with boards; without personal models"},
    default_row{"data.detect_regression", "true", may_detect_regression,
                "For a table, also with boards or a search over `training_loss`, unless "
                "`data.regression` is set or the model is `softmax`"},
    default_row{"topology.kind", "mesh or star", may_choose_topology,
                "For a table in synchronous rounds: a mesh of up to 16 nodes, or else a star",
                topology_for_table},
    default_row{"model.layers", "[auto, 64, auto]", may_choose_layers, "For a table"},
    default_row{"model.hidden", "auto", may_choose_activation,
                "For a table, unless `model.layers` is set"},
    default_row{"strategy.kind", "adamw", may_choose_optimizer,
                "For a table and `linear`, `softmax` or `mlp`, without `strategy.momentum`"},
    default_row{"strategy.learning_rate", "0.005", has_chosen_optimizer, with_adamw},
    default_row{
        "strategy.scale_decay", "true", may_scale_decay,
        "With that optimizer, unless `strategy.weight_decay` or `strategy.learning_rate` is set"},
    default_row{"strategy.clip", "1", has_chosen_optimizer, with_adamw},
    default_row{"strategy.batch", "64", has_chosen_optimizer, with_adamw},
    default_row{"strategy.scale_batch", "true", may_scale_batch,
                "With that optimizer, unless `strategy.batch` is set"},
    default_row{"strategy.schedule", "cosine", has_chosen_optimizer, with_adamw},
    default_row{"evaluation.every", "10", may_choose_length, with_length},
    default_row{"rounds.patience", "10", may_choose_length, with_length},
    default_row{"rounds.max", "200", may_choose_length, with_length},
    always({"objective.shared", "true", needs_shared_search,
            "With a program as the objective, variables, constraints, a budget or a time "
            "limit"}),
    default_row{"objective.shared", "true", may_share_search,
                "For a function of up to 1,000 dimensions, without an optimizer, rule or attack "
                "of the program's own, a gradient strategy, or a setting that needs islands"},
    always({"strategy.kind", "cma_es", is_shared_without_optimizer,
            "In a shared search, if no key of `strategy` is set"}),
    always({"rounds.max", "1000000000", has_budget, "With `objective.evaluations`"}),
    default_row{"hosts.agree_on_model", "true", has_models_between_hosts,
                "Between hosts; a shared search has one point anyway"},
    retired("hosts.prefer_swarm_model", hosts_agree_on_model),
    default_row{"hosts.return_within", "24h", waits_for_hosts, "With `hosts.list`"},
    default_row{"hosts.continue_with", "majority", has_majority_rule,
                "Between hosts, and for a split model"},
    default_row{"checkpoint.automatic", "true", saves_state,
                "Except in a federated program, and in a split model without `checkpoint.every`"},
    default_row{"topology.neighbours", "10", is_large_gossip,
                "In push gossip with a fanout of up to 6 on more than 16 hosts that all have "
                "nodes, without guests, a membership, `hosts.peers_max` or `population.move`"},
    default_row{"hosts.sparse", "true", has_few_neighbours,
                "On such hosts, in a ring or in gossip with `topology.neighbours`"},
    default_row{"hosts.through_root", "true", is_large_plain_star,
                "In a star or a shared search of more than 32 hosts, without backup roots, "
                "guests, gateways, a membership or `population.move`"},
    retired("rounds.wait_for_emulation", has_emulated_delays),
    retired(wide_statistics_path, needs_wide_statistics),
    retired("script.wait_for_model", attaches_script),
    default_row{"script.share_attached", "true", attaches_script,
                "With a script, unless the model is split"},
    forced({"exchange.flush", "true", overlaps_in_new_run,
            "With `exchange.overlap`, also in place of `auto`"}),
    default_row{"radio.shared_medium", "true", emulates_several_lora_agents,
                "With several emulated agents on LoRa"},
};

void assign_value(const key& one, const std::string& text, swarm_options& options) {
  const auto parsed = parse_document(text, one.path);
  STARLING_ASSERT(static_cast<bool>(parsed), "a default is not YAML");
  const auto wrong = one.read(*parsed, {}, options);
  STARLING_ASSERT(!wrong, "a key rejects its default");
}

/// Another kind keeps the values that the user has given to its keys.
void assign_default(const key& one, const std::string& text, swarm_options& options) {
  std::vector<std::pair<const key*, std::string>> kept;
  for (const auto& path : options.defaults.stated_keys) {
    const key* stated = one.chooses() ? find_key(path) : nullptr;
    if (stated == nullptr || stated->chooser != one.path || stated == &one) continue;
    if (auto value = stated->write(options)) kept.emplace_back(stated, *std::move(value));
  }
  assign_value(one, text, options);
  for (const auto& [stated, value] : kept) {
    if (stated->belongs(options)) assign_value(*stated, value, options);
  }
}

bool is_in_section(std::string_view path, std::string_view section) {
  return section.empty() || path.starts_with(std::string(section) + '.');
}

/// Calls `visit(path, member)` for each `defaulted` member that the options have.
void for_defaulted_members(auto& o, auto visit) {
  visit("hosts.agree_on_model", o.hosts.agree_on_model);
  visit("hosts.return_within", o.hosts.return_within);
  visit("hosts.continue_with", o.hosts.continue_with);
  visit("hosts.sparse", o.hosts.sparse);
  visit("hosts.through_root", o.hosts.through_root);
  visit("checkpoint.automatic", o.checkpoint.automatic);
  visit("script.share_attached", o.script.share_attached);
  visit("radio.shared_medium", o.radio.shared_medium);
  if (auto* gossip = std::get_if<topology::gossip>(&o.topology))
    visit("topology.neighbours", gossip->neighbours);
  if (auto* table = std::get_if<dataset::csv>(&o.data)) {
    visit("data.test_fraction", table->test_fraction);
    visit("data.validation_fraction", table->validation_fraction);
    visit("data.detect_regression", table->detect_regression);
  }
}

/// None for a key whose member is not `defaulted`.
std::optional<bool> is_member_stated(const swarm_options& options, std::string_view path) {
  std::optional<bool> stated;
  for_defaulted_members(options, [&](std::string_view own, const auto& member) {
    if (own == path) stated = member.is_stated();
  });
  return stated;
}

/// Returns the keys that still held their default. The user has set the others since.
std::vector<std::string> withdraw_defaults(swarm_options& options) {
  std::vector<std::string> withdrawn;
  for (auto& applied = options.defaults.applied; !applied.empty(); applied.pop_back()) {
    const auto& last = applied.back();
    const key* one = find_key(last.key);
    if (one != nullptr && one->write(options) == last.value &&
        !is_member_stated(options, last.key).value_or(false)) {
      assign_default(*one, last.before, options);
      withdrawn.push_back(last.key);
    } else {
      options.defaults.stated_keys.push_back(last.key);
    }
  }
  return withdrawn;
}

/// Only what was stored can still ask for running statistics to be clipped.
void overrule_narrow_statistics(default_options& defaults) {
  const auto setting = defaults.retired.find(wide_statistics_path);
  if (defaults.set != default_set::current || defaults.named_edition == 1 ||
      setting == defaults.retired.end() || setting->second != "false")
    return;
  setting->second = "auto";
  defaults.applied.push_back({wide_statistics_path, "false", "auto"});
}

/// Whether the user has left the key, which holds its base value, to this row.
bool is_left_open(const default_row& row, const key& one, const swarm_options& options,
                  const std::vector<std::string>& withdrawn) {
  const auto& defaults = options.defaults;
  if (row.kind == row_kind::forced && defaults.set == default_set::current) return true;
  // Release 0.5.0 could not tell whether a struct had stated such a member.
  const auto stated = is_member_stated(options, one.path);
  if (stated && (*stated || defaults.set == default_set::current)) return !*stated;
  if (std::ranges::contains(defaults.stated_keys, one.path)) return false;
  const bool is_in_struct = std::ranges::any_of(defaults.stated_sections, [&](const auto& section) {
    return is_in_section(one.path, section);
  });
  return !is_in_struct || row.kind == row_kind::always || one.write(options) == "auto" ||
         std::ranges::contains(withdrawn, one.path);
}

constexpr auto defaults_introduction = R"(
## Defaults

These defaults depend on the run. Where a row does not apply, the key has the default that its
section shows.

- A key that you set keeps its value. For C++, see [its rule](cpp.md#defaults).
- `starling config FILE --print` shows the effective values. Hosts and checkpoints compare these.
- A federation's plan gets the values when it is submitted, so stewards see them. It gets only keys
  that a plan may set. Its `hosts.return_within` is a minute, after which the hub does the waiting.
- `data.path` or `data.label` without `data.kind` means a table. *For a table* means that the
  library's learners train on one, without privacy or boards. With `--start-from` and a model of
  table reader 1 or 2, the keys of `data` and `model` keep the defaults of their sections.
- *Between hosts* means a run with `hosts.list`, other than a federated program, a split model, or
  nodes that only answer a coordinator's requests.

| Key | Default | Where | Elsewhere |
|---|---|---|---|
)";

}  // namespace

void apply_defaults(swarm_options& options, swarm_use use) {
  const auto withdrawn = withdraw_defaults(options);
  overrule_narrow_statistics(options.defaults);
  for (const auto& row : default_rows) {
    if (options.defaults.set == default_set::stored && row.kind != row_kind::always) continue;
    const key* one = find_key(row.path);  // null where its module is absent
    if (one == nullptr || !holds_default(*one, options) ||
        !is_left_open(row, *one, options, withdrawn) || !row.suits(options, use))
      continue;
    auto before = one->write(options).value_or("");
    const std::string value = row.compute != nullptr ? row.compute(options) : row.value;
    if (value == before) continue;
    assign_default(*one, value, options);
    options.defaults.applied.push_back(
        {one->path, std::move(before), one->write(options).value_or("")});
  }
}

swarm_options with_defaults(swarm_options options, default_set set, swarm_use use) {
  options.defaults.set = set;
  if (set == default_set::stored && options.defaults.had_particle_swarm)
    options.strategy = strategy::pso{};
  apply_defaults(options, use);
  return options;
}

std::vector<swarm_options> earlier_defaults(const swarm_options& options, swarm_use use) {
  std::vector all{with_defaults(options, default_set::stored, use),
                  with_defaults(options, default_set::edition_2, use)};
  if (options.defaults.named_edition == 2) std::ranges::reverse(all);
  return all;
}

swarm_use use_of_swarm(const actors::plug_ins& own) {
  return {.searches = static_cast<bool>(own.objective),
          .has_rounds = !own.program,
          .own_topology = own.graph != nullptr,
          .own_links = own.has_links,
          .own_optimizer = own.population || own.strategies || own.learner,
          .own_defence = own.rules || own.attack || !own.stages.empty(),
          .dimension = own.objective ? own.objective->dimension() : 0,
          .own_model = own.learned || own.make_learned,
          .own_data = own.data || own.strategies};
}

void choose_default_optimizer(swarm_options& options, swarm_use use) {
  std::erase_if(options.defaults.applied,
                [](const auto& one) { return one.key == "strategy.kind"; });
  options.own.erase("strategy");
  options.strategy = strategy::cma_es{};
  const auto has_islands = [&](default_set set) {
    return !with_defaults(options, set, use).has_shared_search();
  };
  options.defaults.had_particle_swarm = has_islands(default_set::stored);
  if (has_islands(options.defaults.set)) options.strategy = strategy::pso{};
}

void mark_key_stated(swarm_options& options, std::string_view path) {
  options.defaults.stated_keys.emplace_back(path);
  for_defaulted_members(options, [&](std::string_view own, auto& member) {
    if (own == path) member.mark_stated();
  });
}

void mark_section_stated(swarm_options& options, std::string_view section) {
  options.defaults.stated_sections.emplace_back(section);
  std::erase_if(options.defaults.applied,
                [&](const auto& one) { return is_in_section(one.key, section); });
}

void mark_all_stated(swarm_options& options) {
  options.defaults.stated_sections.assign(1, std::string());
}

bool has_conditional_default(const key& one) {
  return std::ranges::any_of(default_rows, [&](const auto& row) { return one.path == row.path; });
}

std::vector<std::string> conditional_defaults_of(const key& one) {
  std::vector<std::string> lines;
  for (const auto& row : default_rows) {
    if (one.path == row.path && !one.is_retired)
      lines.push_back(std::string(row.value) + ": " + row.where);
  }
  return lines;
}

std::string defaults_markdown() {
  std::string text = defaults_introduction;
  for (const auto& row : default_rows) {
    const key* one = find_key(row.path);
    if (one == nullptr || one->is_retired) continue;
    text += "| `" + one->path + "` | `" + row.value + "` | " + row.where + " | `" +
            one->defaults.front().value + "` |\n";
  }
  return text;
}

}  // namespace starling::deploy

#include "deploy/config/editions.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "deploy/config/combinations.hpp"
#include "deploy/config/lasting_keys.hpp"
#include "deploy/config/table_defaults.hpp"
#include "messages/assertion.hpp"

namespace starling::deploy {
namespace {

constexpr unsigned latest_edition = 2;

bool is_search(const swarm_options& o, swarm_use use) {
  return use.searches || !keys_set(o, "objective.kind").empty();
}

bool is_stated(const swarm_options& o, const std::string& section) {
  const auto& stated = o.edition.stated_sections;
  return std::ranges::count(stated, section) + std::ranges::count(stated, "") > 0;
}

bool has_no_optimizer(const swarm_options& o, swarm_use use) {
  return !use.own_optimizer && !is_stated(o, "strategy") && keys_set(o, "strategy.*").empty() &&
         std::ranges::count(o.edition.stated_keys, "strategy.kind") == 0;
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
      is_stated(o, "topology") || std::ranges::count(o.edition.stated_keys, "topology.kind") > 0;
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

/// Agreeing shows each host's models and figures to all, which privacy and secure sums hide.
bool may_agree_on_model(const swarm_options& o, swarm_use use) {
  return has_rounds_between_hosts(o, use) && !is_search(o, use) &&
         keys_set(o, "strategy.personal").empty() && !o.privacy.enabled() &&
         !o.secure_aggregation.enabled;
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

bool may_save_by_itself(const swarm_options& o, swarm_use use) {
  const auto& c = o.checkpoint;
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
    return std::ranges::any_of(
        network->stack, [](const std::string& layer) { return layer.starts_with("batch_norm"); });
  }
  return keys_set(o, "model.*").empty() || o.own.contains("model") ||
         std::holds_alternative<model::torchscript>(o.model) ||
         std::holds_alternative<strategy::process>(o.strategy);
}

/// With a script, or in one process, `auto` is true already.
bool needs_wide_statistics(const swarm_options& o, swarm_use use) {
  return has_rounds_between_hosts(o, use) && o.secure_aggregation.enabled && !o.privacy.enabled() &&
         !o.script.enabled() && may_have_running_statistics(o);
}

bool has_emulated_delays(const swarm_options& o, swarm_use use) {
  return use.has_rounds && !o.program.enabled() && !o.has_shared_search() &&
         o.rounds.has_default_deadline() && (o.emulates_delays() || use.own_links);
}

bool attaches_script(const swarm_options& o, swarm_use /*use*/) {
  return o.script.enabled() && !o.split.enabled();
}

bool emulates_several_lora_agents(const swarm_options& o, swarm_use /*use*/) {
  return std::ranges::count_if(o.radio.agents, &agent_options::is_emulated_lora) > 1;
}

struct edition_entry {
  unsigned since;
  const char* path;
  const char* value;  ///< As in a swarm file.
  /// False wherever the value would be rejected. It sees the values of the rows above it.
  bool (*suits)(const swarm_options&, swarm_use);
  const char* where;
  /// Computes the value, which `value` then describes.
  std::string (*compute)(const swarm_options&) = nullptr;
  bool is_for_tables = false;  ///< A program's struct replaces it without a warning.
};

constexpr edition_entry for_tables(const char* path, const char* value,
                                   bool (*suits)(const swarm_options&, swarm_use),
                                   const char* where,
                                   std::string (*compute)(const swarm_options&) = nullptr) {
  return {2, path, value, suits, where, compute, true};
}
constexpr const char* with_adamw = "With that optimizer";
constexpr const char* with_length =
    "For a table with validation rows, unless `rounds.max` is below 100";

/// The rows of a released edition never change.
constexpr std::array edition_entries{
    for_tables("swarm.nodes", "counted", may_count_nodes,
               "The nodes of `hosts.list`; or for a table, one for each file, unless keys such as "
               "`data.partition` divide a single one",
               counted_nodes),
    for_tables("data.reader", "3", learns_from_table, "For a table"),
    for_tables("data.test_fraction", "0.1", learns_from_table, "For a table"),
    for_tables("data.validation_fraction", "0.1", may_validate,
               "For a table, without personal models"),
    for_tables("data.detect_regression", "true", may_detect_regression,
               "For a table, unless `data.regression` is set or the model is `softmax`"),
    for_tables("topology.kind", "mesh or star", may_choose_topology,
               "For a table in synchronous rounds: a mesh of up to 16 nodes, or else a star",
               topology_for_table),
    for_tables("model.layers", "[auto, 64, auto]", may_choose_layers, "For a table"),
    for_tables("model.hidden", "auto", may_choose_activation,
               "For a table, unless `model.layers` is set"),
    for_tables("strategy.kind", "adamw", may_choose_optimizer,
               "For a table and `linear`, `softmax` or `mlp`, without `strategy.momentum`"),
    for_tables("strategy.learning_rate", "0.005", has_chosen_optimizer, with_adamw),
    for_tables(
        "strategy.scale_decay", "true", may_scale_decay,
        "With that optimizer, unless `strategy.weight_decay` or `strategy.learning_rate` is set"),
    for_tables("strategy.clip", "1", has_chosen_optimizer, with_adamw),
    for_tables("strategy.batch", "64", has_chosen_optimizer, with_adamw),
    for_tables("strategy.scale_batch", "true", may_scale_batch,
               "With that optimizer, unless `strategy.batch` is set"),
    for_tables("strategy.schedule", "cosine", has_chosen_optimizer, with_adamw),
    for_tables("evaluation.every", "10", may_choose_length, with_length),
    for_tables("rounds.patience", "10", may_choose_length, with_length),
    for_tables("rounds.max", "200", may_choose_length, with_length),
    edition_entry{1, "objective.shared", "true", needs_shared_search,
                  "With a program as the objective, variables, constraints, a budget or a time "
                  "limit"},
    edition_entry{2, "objective.shared", "true", may_share_search,
                  "For a function of up to 1,000 dimensions, without an optimizer, rule or attack "
                  "of the program's own, a gradient strategy, or a setting that needs islands"},
    edition_entry{1, "strategy.kind", "cma_es", is_shared_without_optimizer,
                  "In a shared search, if no key of `strategy` is set"},
    edition_entry{1, "rounds.max", "1000000000", has_budget, "With `objective.evaluations`"},
    edition_entry{2, "hosts.agree_on_model", "true", may_agree_on_model,
                  "Between hosts, except in a search, or with personal layers, privacy or secure "
                  "aggregation"},
    edition_entry{2, "hosts.prefer_swarm_model", "true", hosts_agree_on_model,
                  "Between hosts that agree on a model"},
    edition_entry{2, "hosts.return_within", "24h", has_rounds_between_hosts, "Between hosts"},
    edition_entry{2, "hosts.continue_with", "majority", has_rounds_between_hosts, "Between hosts"},
    edition_entry{2, "checkpoint.automatic", "true", may_save_by_itself,
                  "Between hosts, and in a shared search with `checkpoint.path`; with member-level "
                  "privacy only if checkpoints are sealed"},
    edition_entry{2, "topology.neighbours", "10", is_large_gossip,
                  "In push gossip with a fanout of up to 6 on more than 16 hosts that all have "
                  "nodes, without guests, a membership, `hosts.peers_max` or `population.move`"},
    edition_entry{2, "hosts.sparse", "true", has_few_neighbours,
                  "On such hosts, in a ring or in gossip with `topology.neighbours`"},
    edition_entry{2, "hosts.through_root", "true", is_large_plain_star,
                  "In a star or a shared search of more than 32 hosts, without backup roots, "
                  "guests, gateways, a membership or `population.move`"},
    edition_entry{2, "rounds.wait_for_emulation", "true", has_emulated_delays,
                  "Without `rounds.deadline`, if work or links have emulated delays"},
    edition_entry{2, "secure_aggregation.wide_statistics", "true", needs_wide_statistics,
                  "With secure aggregation between hosts, without privacy, if the model has batch "
                  "normalisation or may be the user's own"},
    edition_entry{2, "script.wait_for_model", "true", attaches_script,
                  "With a script, unless the model is split"},
    edition_entry{2, "script.share_attached", "true", attaches_script,
                  "With a script, unless the model is split"},
    edition_entry{2, "radio.shared_medium", "true", emulates_several_lora_agents,
                  "With several emulated agents on LoRa"},
};

void assign_value(const key& one, const std::string& text, swarm_options& options) {
  const auto parsed = parse_document(text, edition_path);
  STARLING_ASSERT(static_cast<bool>(parsed), "an edition has a value that is not YAML");
  const auto wrong = one.read(*parsed, {}, options);
  STARLING_ASSERT(!wrong, "an edition has a value that its key rejects");
}

/// Another kind keeps the values that the user has given to its keys.
void assign_default(const key& one, const std::string& text, swarm_options& options) {
  std::vector<std::pair<const key*, std::string>> kept;
  for (const auto& path : options.edition.stated_keys) {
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

/// Returns the keys that still held the edition's value. The user has set the others since.
std::vector<std::string> withdraw_defaults(swarm_options& options) {
  std::vector<std::string> withdrawn;
  for (auto& applied = options.edition.applied; !applied.empty(); applied.pop_back()) {
    const auto& last = applied.back();
    const key* one = find_key(last.key);
    if (one != nullptr && one->write(options) == last.value) {
      assign_default(*one, last.before, options);
      withdrawn.push_back(last.key);
    } else {
      options.edition.stated_keys.push_back(last.key);
    }
  }
  return withdrawn;
}

constexpr auto editions_introduction = R"(
## Editions

An edition is a table of defaults. Begin a new file with `swarm: {edition: 2}`. Without the key, a
file has edition 1, whose defaults are those in the sections above. Edition 2 is frozen with release
0.5.0.

- A key that you set keeps its value, even if that is a default. For C++, see
  [its rule](cpp.md#editions).
- `starling config FILE --print` shows the effective values. Hosts and checkpoints compare these,
  and not the number.
- A federation's plan gets the values when it is submitted, so stewards see them. It gets only keys
  that a plan may set, and thus none of `hosts`.
- With edition 2, `data.path` or `data.label` without `data.kind` means a table. *For a table* means
  that the library's learners train on one, without privacy or boards.
- *Between hosts* means a run with `hosts.list`, other than a federated program, a split model, or
  nodes that only answer a coordinator's requests.

| Key | Edition 1 | New default | From edition | Where |
|---|---|---|---|---|
)";

}  // namespace

bool assumes_table(const edition_options& edition) {
  return edition.number >= 2;
}

key edition_key() {
  auto number = whole<unsigned>(1, latest_edition);
  number.read = [known = number](const node& from, const std::filesystem::path& folder,
                                 unsigned& into) -> outcome {
    std::uint64_t asked = 0;
    if (!read_whole(from, known.accepted, asked) && asked > latest_edition)
      return complain(from, "this release has no edition " + from.text + "; upgrade Starling",
                      known.accepted);
    return known.read(from, folder, into);
  };
  return make_key({edition_path, set_by::request, hold::free, scope::programs_too},
                  std::move(number),
                  "The table of defaults for the keys that are not set. Use 2 for a new swarm.",
                  [](auto& o) { return &o.edition.number; });
}

std::vector<std::string> apply_edition(swarm_options& options, swarm_use use) {
  auto& edition = options.edition;
  const auto withdrawn = withdraw_defaults(options);
  std::vector<std::string> left_out;
  for (const auto& entry : edition_entries) {
    if (entry.since > edition.number) continue;
    const key* one = find_key(entry.path);  // null where its module is absent
    if (one == nullptr || std::ranges::count(edition.stated_keys, one->path) > 0 ||
        !holds_default(*one, options) || !entry.suits(options, use))
      continue;
    auto before = one->write(options).value_or("");
    const std::string value = entry.compute != nullptr ? entry.compute(options) : entry.value;
    if (value == before) continue;
    const bool is_in_struct =
        std::ranges::any_of(edition.stated_sections,
                            [&](const auto& section) { return is_in_section(one->path, section); });
    const bool is_unset = before == "auto" || std::ranges::count(withdrawn, one->path) > 0;
    if (is_in_struct && !is_unset) {
      if (!entry.is_for_tables) left_out.push_back(one->path + ": " + entry.value);
      continue;
    }
    assign_default(*one, value, options);
    edition.applied.push_back({one->path, std::move(before), one->write(options).value_or("")});
  }
  return left_out;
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
  std::erase_if(options.edition.applied,
                [](const auto& one) { return one.key == "strategy.kind"; });
  options.own.erase("strategy");
  options.strategy = strategy::cma_es{};
  auto effective = options;
  apply_edition(effective, use);
  if (!effective.has_shared_search()) options.strategy = strategy::pso{};
}

void mark_section_stated(swarm_options& options, std::string_view section) {
  options.edition.stated_sections.emplace_back(section);
  std::erase_if(options.edition.applied,
                [&](const auto& one) { return is_in_section(one.key, section); });
}

void mark_all_stated(swarm_options& options) {
  options.edition.stated_sections.assign(1, std::string());
}

std::string editions_markdown() {
  std::string text = editions_introduction;
  for (const auto& entry : edition_entries) {
    const key* one = find_key(entry.path);
    if (one == nullptr) continue;
    text += "| `" + one->path + "` | `" + one->defaults.front().value + "` | `" + entry.value +
            "` | " + std::to_string(entry.since) + " | " + entry.where + " |\n";
  }
  return text;
}

}  // namespace starling::deploy

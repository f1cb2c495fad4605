#include "actors/simulator/scenario_draw.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <utility>

#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/compatibility/table.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/simulator/fault_schedule.hpp"
#include "actors/simulator/hosts/simulated_machine.hpp"
#include "actors/simulator/simulated_organiser.hpp"
#include "actors/simulator/swarm_features.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t features_per_scenario_max = 4;

/// Besides `swarm_topologies`. The star and the mesh come again, because most features need them.
const std::vector<swarm_feature> more_topologies{
    {"torus", "topology.kind=torus; swarm.nodes=9"},
    {"hypercube", "topology.kind=hypercube; swarm.nodes=8"},
    {"regular", "topology.kind=regular; topology.degree=4"},
    {"star", "topology.kind=star"},
    {"mesh", "topology.kind=mesh"},
};

/// It needs too many other settings to be drawn by chance.
constexpr swarm_feature shared_noise_feature{
    "shared_noise",
    "privacy.shared_noise=true; privacy.epsilon=1000; privacy.noise_multiplier=1; "
    "privacy.sample_rate=0.3; privacy.rows=14; privacy.danger_seeded_noise=true",
    "secure_aggregation.enabled=true; strategy.local_steps=1"};

/// A linear model on larger digits. Only a defence is drawn with it.
constexpr swarm_feature easy_task_feature{
    "easy_task",
    "model.layers=[100, 10]; data.side=10; data.samples=600; strategy.batch=16; "
    "strategy.local_steps=8; strategy.learning_rate=0.5; rounds.max=12"};

/// The automatic defence, under an attack that would be plain to see.
constexpr swarm_feature attacked_defence_feature{
    "attacked_defence",
    "aggregation.rule=auto; aggregation.byzantine=1; adversaries.count=1; "
    "adversaries.attack=sign_flip; adversaries.scale=1e6"};

constexpr swarm_feature firmware_feature{"firmware", "radio.speed=1000; model.hidden=relu"};

/// The rules and steps that `swarm_features` lacks.
const std::vector<swarm_feature> more_rules{
    {"meamed", "aggregation.rule=meamed; aggregation.byzantine=1"},
    {"phocas", "aggregation.rule=phocas; aggregation.byzantine=1"},
    {"multi_krum", "aggregation.rule=multi_krum; aggregation.byzantine=1"},
    {"bulyan", "aggregation.rule=bulyan; aggregation.byzantine=1"},
    {"geometric_median", "aggregation.rule=geometric_median; aggregation.byzantine=1"},
    {"mda", "aggregation.rule=mda; aggregation.byzantine=1"},
    {"monna", "aggregation.rule=monna; aggregation.byzantine=1"},
    {"covariance_filter", "aggregation.rule=covariance_filter; aggregation.byzantine=1"},
    {"smea", "aggregation.rule=smea; aggregation.byzantine=1"},
    {"dnc", "aggregation.rule=dnc; aggregation.byzantine=1"},
    {"sign_guard", "aggregation.rule=sign_guard; aggregation.byzantine=1"},
    {"bucketing", "aggregation.rule=median; aggregation.before=[bucketing]"},
};

constexpr auto drawn_attacks = std::to_array<std::string_view>(
    {"sign_flip", "gaussian", "infinity", "nan", "model_replacement", "free_rider", "drop",
     "inner_product", "a_little_is_enough", "mimic", "min_max", "colluding_cluster"});

/// Features with a protocol of their own, by the beginning of a setting. Each is added to one
/// scenario in six, so that a few hundred seeds test its invariants.
constexpr auto protocol_settings =
    std::to_array<std::string_view>({"coordination.mode=", "privacy.", "secure_aggregation."});

template <class List>
const auto& draw_from(const List& list, messages::random_source& random) {
  return list[random.below(list.size())];
}

/// What a seed keeps when the rest is drawn again, so that rejections do not make it rare.
struct scenario_theme {
  bool on_hosts = false;
  const swarm_feature* protocol = nullptr;  ///< It is among its features; null: none must be.
  bool has_defaults = false;                ///< It runs on hosts, and states nothing about them.
};

scenario_theme draw_theme(std::uint64_t seed) {
  messages::random_source random(messages::substream(seed, "theme"));
  scenario_theme theme{.on_hosts = random.below(4) == 0};
  theme.has_defaults = seed % 23 == 2 || seed % 23 == 14;
  theme.on_hosts = theme.on_hosts || theme.has_defaults;
  const auto choice = random.below(2 * protocol_settings.size());
  if (choice == protocol_settings.size()) {
    const auto* shards = &*std::ranges::find(swarm_features, "shards", &swarm_feature::name);
    theme.protocol = draw_from(std::array{&easy_task_feature, &attacked_defence_feature, shards,
                                          &draw_from(more_rules, random)},
                               random);
  }
  if (choice == protocol_settings.size() + 1 && random.below(2) == 0)
    theme.protocol =
        random.below(3) == 0 ? &firmware_feature : &draw_from(reinforcement_learners, random);
  if (choice >= protocol_settings.size()) return theme;
  std::vector<const swarm_feature*> variants;
  if (protocol_settings[choice] == "privacy.") variants.push_back(&shared_noise_feature);
  for (const auto& one : swarm_features) {
    if (one.settings.starts_with(protocol_settings[choice])) variants.push_back(&one);
  }
  theme.protocol = draw_from(variants, random);
  return theme;
}

/// The topology comes first.
std::vector<const swarm_feature*> draw_features(const scenario_theme& theme,
                                                messages::random_source& random) {
  const auto place = random.below(swarm_topologies.size() + more_topologies.size());
  std::vector chosen{place < swarm_topologies.size()
                         ? &swarm_topologies[place]
                         : &more_topologies[place - swarm_topologies.size()]};
  if (theme.protocol != nullptr) chosen.push_back(theme.protocol);
  if (theme.protocol == &easy_task_feature) {
    if (random.below(2) == 0) chosen.push_back(&attacked_defence_feature);
    return chosen;
  }
  for (auto n = random.below(features_per_scenario_max + 1); n > 0; --n) {
    const auto* next = &draw_from(swarm_features, random);
    if (std::ranges::count(chosen, next) == 0) chosen.push_back(next);
  }
  return chosen;
}

/// Keeps what a feature has set, but for the size of a swarm with secure aggregation. Runs with
/// public-key cryptography are shorter, because it takes most of their time.
void draw_parameters(feature_settings& settings, bool on_hosts, messages::random_source& random) {
  const auto between = [&](std::uint64_t low, std::uint64_t high) {
    return std::to_string(low + random.below(high - low + 1));
  };
  settings.emplace("swarm.seed", between(0, UINT32_MAX));
  const bool secure = settings.contains("secure_aggregation.enabled");
  if (secure && random.below(8) != 0) settings.erase("swarm.nodes");
  settings.emplace("swarm.nodes", secure ? between(4, 8) : between(5, 9));
  settings.emplace("rounds.max", secure ? between(2, 4) : between(5, on_hosts ? 8 : 12));
  settings.emplace("rounds.deadline", between(100, 1100) + "ms");
  settings.emplace("rounds.deadlines_missed_max", between(1, 6));
  if (random.below(2) == 0) settings.emplace("rounds.quorum", "0." + between(30, 99));
  if (random.below(8) == 0) settings.emplace("rounds.mode", "semi_synchronous");
  if (random.below(8) == 0) settings.emplace("rounds.mode", "asynchronous");
  if (random.below(4) == 0 && settings.emplace("adversaries.count", between(1, 2)).second) {
    settings.emplace("adversaries.attack", draw_from(drawn_attacks, random));
  }
}

void draw_adversaries(swarm_options& options, messages::random_source& random) {
  auto& all = options.adversaries;
  if (all.count == 0) return;
  const auto first = random.below(2) * random.below(options.nodes);
  for (std::size_t i = 0; i < all.count; ++i)
    all.nodes.push_back({static_cast<std::uint32_t>((first + i) % options.nodes)});
  if (random.below(4) == 0) all.from_round = {1 + random.below(options.rounds.max)};
  for (const auto claim :
       {false_claim::examples, false_claim::loss, false_claim::metrics, false_claim::model}) {
    if (random.below(4) == 0) all.claims.push_back(claim);
  }
}

/// One or two boards, over radios that lose packets. Some restart or fall silent.
void draw_firmware(swarm_options& options, messages::random_source& random) {
  options.radio.region = static_cast<link::lora_region>(random.below(4));
  for (auto left = 1 + random.below(2); left > 0; --left) {
    auto& board = options.radio.agents.emplace_back();
    board.name = "board" + std::to_string(left);
    board.kind = static_cast<link::radio_class>(random.below(4));
    if (board.kind == link::radio_class::lora) board.data_rate = 2 + random.below(3);
    board.fixed_point = random.below(2) == 0;
    board.coding = static_cast<messages::change_coding>(random.below(3));
    board.loss = std::max(0.0, random.uniform(-0.3, 0.3));
    if (random.below(3) == 0) board.reboots_in = 1 + random.below(options.rounds.max);
    if (random.below(4) == 0) board.silent_from = 1 + random.below(options.rounds.max);
  }
}

/// In half of those swarms, more boards share a LoRa channel with them; often these are all nodes.
void draw_shared_channel(scenario& drawn) {
  constexpr std::size_t boards_max = 12;
  auto& o = drawn.options;
  messages::random_source random(messages::substream(drawn.seed, "shared_channel"));
  if (o.radio.agents.empty() || o.nodes < 3 || random.below(2) == 0) return;
  drawn.features.emplace_back("shared_channel");
  o.radio.shared_medium = true;
  o.radio.speed = 100'000;
  const auto boards = o.nodes <= boards_max && random.below(2) == 0 ? o.nodes : 3;
  const auto rate = 2 + random.below(3);
  for (auto i = o.radio.agents.size(); i < boards; ++i) {
    auto& board = o.radio.agents.emplace_back();
    board.name = "neighbour" + std::to_string(i);
    board.loss = random.uniform(0, 0.2);
  }
  for (auto& board : o.radio.agents) {
    board.kind = link::radio_class::lora;
    board.data_rate = rate;
  }
}

/// From two hosts to one for each node. The root of a tree lives on the first.
void draw_hosts(swarm_options& options, messages::random_source& random) {
  const auto count = random.below(3) == 0 ? options.nodes : 2 + random.below(3);
  for (std::size_t i = 0; i < count; ++i) {
    options.hosts.list.push_back(
        {.name = std::string(1, static_cast<char>('a' + i)),
         .address = "127.0.0.1:" + std::to_string(7600 + i),
         .nodes = (options.nodes + i) / count,
         .peer = messages::to_hex(simulated_identity(options.seed, i).id().bytes())});
  }
}

/// Each has a random stream of its own, so that the rest of a seed's scenario does not depend on
/// it.
void draw_trade_offs(scenario& drawn) {
  auto& o = drawn.options;
  const auto add_if = [&](bool possible, const char* feature) {
    const bool wanted = possible && messages::substream(drawn.seed, feature) % 3 == 0;
    if (wanted) drawn.features.emplace_back(feature);
    return wanted;
  };
  const bool star = drawn.on_hosts() && drawn.topology == "star";
  o.exchange.send_ahead = add_if(star, "send_ahead");
  o.hosts.through_root = add_if(star && o.hosts.backup_roots.empty() &&
                                    std::ranges::none_of(o.hosts.list, &host_options::is_seat),
                                "through_root");
  if (add_if(std::holds_alternative<rule::automatic>(o.aggregation.rule) &&
                 !o.secure_aggregation.enabled,
             "backdoor_defence"))
    o.aggregation.threat = threat::backdoor;
}

/// Work and links that outlast the default deadline, which waits for them.
void draw_emulated_delays(scenario& drawn) {
  auto& o = drawn.options;
  messages::random_source random(messages::substream(drawn.seed, "emulated delays"));
  if (drawn.seed % 17 != 3 || !o.radio.agents.empty()) return;
  drawn.features.emplace_back("emulated_delays");
  o.rounds.deadline = round_options{}.deadline;
  o.rounds.deadline_given = false;
  o.faults.work = std::chrono::milliseconds(1 + random.below(drawn.on_hosts() ? 1'500 : 9'000));
  if (random.below(2) == 0) o.emulate.latency = std::chrono::milliseconds(random.below(4'000));
  if (!drawn.on_hosts() && random.below(2) == 0)
    o.emulate.bandwidth_bits_per_second = std::uint64_t{500} << random.below(6);
}

/// Throws: invalid_swarm, as `starling run --virtual-time` or `starling node` would.
void check_scenario(const scenario& drawn, const settings_reader& reader) {
  const plug_ins none;
  run_context context;
  context.known = run_context::stage::run;
  context.virtual_time = !drawn.on_hosts();
  context.keys_set = [&](std::string_view keys) { return reader.keys_set(drawn.options, keys); };
  if (drawn.on_hosts()) context.host = drawn.options.hosts.list.front().name;
  const auto ready = prepare(drawn.options);
  check_compatibility({ready.run, none, context});
  require_progress(ready.run);
  simulated_organiser organiser(drawn.options);
  for (const auto& fault : drawn.host_faults) {
    if (!fault.changes_list()) continue;
    organiser.change(fault);
    check_compatibility({prepare(organiser.swarm_of(*organiser.lists())).run, none, context});
  }
}

/// Returns why the draw is rejected; empty: `drawn` is complete.
std::string draw_once(scenario& drawn, const scenario_theme& theme, const settings_reader& reader,
                      messages::random_source& random) {
  const auto chosen = draw_features(theme, random);
  std::vector<std::string_view> lists;
  for (const auto* one : chosen) lists.insert(lists.end(), {one->settings, one->needs});
  auto settings = merge_settings(lists);
  if (!settings) return "conflicting_values";
  draw_parameters(*settings, theme.on_hosts, random);
  auto options = reader.read(*settings);
  if (!options) return "key_of_another_kind";
  drawn.options = *std::move(options);
  drawn.topology = chosen.front()->name;
  for (std::size_t i = 1; i < chosen.size(); ++i) drawn.features.emplace_back(chosen[i]->name);
  if (messages::substream(drawn.seed, "alone") % 16 == 0 && theme.protocol != &firmware_feature &&
      std::holds_alternative<environment::none>(drawn.options.environment) &&
      !drawn.options.privacy.enabled() &&
      std::holds_alternative<objective::none>(drawn.options.objective)) {
    drawn.options.evaluation.alone = true;
    drawn.features.emplace_back(alone_feature.name);
  }
  const auto* function = std::get_if<objective::function>(&drawn.options.objective);
  if (function != nullptr && messages::substream(drawn.seed, "start") % 4 == 0) {
    drawn.options.start_point.assign(function->dimension, 1);
    drawn.features.emplace_back(start_feature.name);
  }
  if (theme.on_hosts && !drawn.options.has_shared_search() &&
      messages::substream(drawn.seed, "agreed model") % 2 == 0) {
    drawn.options.hosts.agree_on_model = true;
    drawn.features.emplace_back(agreed_model_feature.name);
  }
  if (drawn.options.rounds.patience > 0 &&
      std::holds_alternative<objective::none>(drawn.options.objective) &&
      messages::substream(drawn.seed, "monitor") % 2 == 0) {
    drawn.options.rounds.monitor = "accuracy";
    drawn.features.emplace_back(monitor_feature.name);
  }
  // The features' budgets are ample; a run that uses up its own tests more.
  if (drawn.options.privacy.enabled()) drawn.options.privacy.epsilon /= 1U << random.below(8);
  if (theme.protocol == &firmware_feature) draw_firmware(drawn.options, random);
  draw_shared_channel(drawn);
  draw_adversaries(drawn.options, random);
  if (theme.on_hosts) draw_hosts(drawn.options, random);
  draw_fault_schedule(drawn, random);
  if (theme.on_hosts) draw_deployment(drawn, random);
  draw_trade_offs(drawn);
  draw_emulated_delays(drawn);
  if (theme.has_defaults && drawn.options.radio.agents.empty()) {
    drawn.features.emplace_back("defaults");
    draw_life_cycle(drawn);
    reader.apply_defaults(drawn.options);
  } else {
    draw_healing(drawn);
  }
  // Its peers then keep their disks, and stay within its reach.
  const auto& faults = drawn.host_faults;
  drawn.loses_ledger =
      drawn.options.privacy.enabled() && !faults.empty() &&
      std::ranges::count(faults, faults.front().host, &host_fault::host) == std::ssize(faults);
  // A round of an asynchronous star has one update, and the task needs as many as in other swarms.
  auto& rounds = drawn.options.rounds;
  if (theme.protocol == &easy_task_feature && drawn.topology == "star" &&
      rounds.mode == round_mode::asynchronous)
    rounds.max *= drawn.options.nodes;
  try {
    check_scenario(drawn, reader);
  } catch (const incompatible_settings&) {
    return "compatibility_table";
  } catch (const invalid_swarm&) {
    return "other_check";
  }
  return {};
}

}  // namespace

scenario draw_scenario(std::uint64_t seed, const settings_reader& reader) {
  constexpr std::uint64_t draws_per_theme = 200;
  constexpr std::uint64_t draws_max = 1000;
  auto theme = draw_theme(seed);
  std::map<std::string, std::uint64_t> redraws;
  for (std::uint64_t draw = 0; draw < draws_max; ++draw) {
    if (draw == draws_per_theme) theme = {};
    messages::random_source random(messages::substream(seed, "scenario", draw));
    scenario drawn{.seed = seed, .redraws = redraws};
    const auto rejection = draw_once(drawn, theme, reader, random);
    if (rejection.empty()) return drawn;
    ++redraws[rejection];
  }
  throw std::logic_error("none of " + std::to_string(draws_max) + " drawn swarms was accepted");
}

}  // namespace starling::actors

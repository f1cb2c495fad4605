#include "actors/simulator/pipelines/pipeline_scenario_driver.hpp"

#include "actors/simulator/invariants/run_invariants.hpp"
#include "actors/simulator/pipelines/watched_stages.hpp"
#include "actors/simulator/scenario_driver.hpp"
#include "actors/split/native_model_driver.hpp"
#include "actors/split/split_plan.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/core/models/zoo.hpp"

namespace starling::actors {
namespace {

using std::chrono::milliseconds;

optimizers::data_split counting_text() {
  const auto rows = [](std::size_t count) {
    auto text = std::make_shared<optimizers::dataset>();
    text->features = 3;
    text->classes = 7;
    text->shape = {1, 3, 1};
    for (std::size_t i = 0; i < 4 * count; ++i)
      (i % 4 < 3 ? text->inputs : text->targets).push_back(static_cast<float>(i % 7));
    return text;
  };
  return {rows(41), rows(3)};
}

void draw_pipeline_training(scenario& drawn, messages::random_source& random) {
  auto& o = drawn.options;
  const auto draws = [&](std::uint64_t one_in, const char* name) {
    const bool is_drawn = random.below(one_in) == 0;
    if (is_drawn) drawn.features.emplace_back(name);
    return is_drawn;
  };
  o.seed = drawn.seed;
  o.topology = starling::topology::mesh{};
  o.split.parts = 2 + random.below(3);
  o.nodes = o.split.parts * (draws(2, "replicas") ? 2 + random.below(2) : 1);
  o.rounds.max = 3 + random.below(4);
  o.evaluation.every = random.below(3);
  o.checkpoint.every = random.below(3);
  o.hosts.finish_within = std::chrono::seconds(20);
  optimizers::decoder_shape shape{o.split.parts - 1 + random.below(3), 4, 2, 3};
  shape.vocabulary = 7;
  auto stack = optimizers::decoder_layers(shape);
  const bool has_dropout = draws(4, "dropout");
  if (has_dropout) stack.insert(stack.begin() + 1, "dropout 0.1");
  o.model = model::network{stack, draws(4, "recompute")};
  strategy::local_work work{.batch = 1 + random.below(10),
                            .local_steps = 1 + random.below(2),
                            .micro_batches = 1 + random.below(10)};
  // Dropout can zero all four values of a token, and the gradient of layer norms then explodes.
  if (draws(3, "clip") || has_dropout) work.clip = 0.5F;
  if (draws(6, "trainable")) work.trainable = {"tokens"};
  o.strategy = draws(2, "adamw") ? strategy::options(strategy::adamw{.work = work})
                                 : strategy::sgd{.momentum = 0.5F, .work = work};
  if (draws(5, "compression")) o.split.compression = random.below(2) == 0 ? "fp16" : "int8:128";
  if (draws(5, "server_step")) o.server.step = server::nesterov{};
  if (pipelines_of(o) > 1 && draws(5, "shards")) o.exchange.shards = shard_mode::on;
  if (pipelines_of(o) < 3) return;
  if (draws(3, "median")) {
    o.aggregation.rule = rule::median{};
    o.adversaries.nodes = {{static_cast<std::uint32_t>(random.below(o.nodes))}};
    o.adversaries.count = 1;
  } else if (o.exchange.shards != shard_mode::on && draws(3, "quorum")) {
    o.rounds.quorum = 0.6;
  }
}

void draw_pipeline_faults(scenario& drawn, messages::random_source& random) {
  auto& o = drawn.options;
  const auto any_node = [&] {
    return messages::node_id{static_cast<std::uint32_t>(random.below(o.nodes))};
  };
  if (random.below(4) == 0)
    o.faults.crashes.push_back({any_node(), {1 + random.below(o.rounds.max)}});
  while (drawn.message_crashes.size() < 3 && random.below(3) == 0)
    drawn.message_crashes.push_back({any_node(), 1 + random.below(150)});
  if (o.nodes <= 6 && random.below(4) == 0) {
    drawn.features.emplace_back("hosts");
    for (std::size_t i = 0; i < o.nodes; ++i) {
      o.hosts.list.push_back(
          {.name = std::string(1, static_cast<char>('a' + i)),
           .address = "127.0.0.1:" + std::to_string(7600 + i),
           .peer = messages::to_hex(simulated_identity(o.seed, i).id().bytes())});
    }
    if (messages::substream(drawn.seed, "healing") % 3 != 0) {
      drawn.features.emplace_back("majority");
      o.hosts.continue_with = host_rule::majority;
    }
    if (random.below(5) > 0)
      drawn.host_faults.push_back({static_cast<host_fault::kind>(random.below(6)), any_node().value,
                                   milliseconds(20 + random.below(300)),
                                   milliseconds(100 + random.below(9000))});
    return;
  }
  // A deadline must cover a round with its lost packets, each of which costs about a second.
  o.rounds.deadline = std::chrono::seconds(30);
  if (random.below(3) == 0) o.emulate.loss = 0.1 * random.uniform();
  if (random.below(3) == 0) o.emulate.duplicate = 0.2;
  if (random.below(3) == 0) o.emulate.reorder = 0.3;
  if (random.below(2) == 0)
    o.emulate.latency = o.emulate.jitter = milliseconds(1 + random.below(20));
  if (random.below(5) > 0) return;
  const milliseconds start(random.below(300));
  o.emulate.partitions.push_back({start, start + milliseconds(1 + random.below(5000)), {{}, {}}});
  for (std::uint32_t i = 0; i < o.nodes; ++i)
    o.emulate.partitions[0].groups[random.below(2)].push_back({i});
}

run_history run_watched(scenario drawn, invariant_checks& checks) {
  const auto& o = drawn.options;
  const auto watch = std::make_shared<stage_watch>(
      stage_watch{&checks, o.split.parts, o.split.compression == "none" && o.adversaries.count == 0,
                  milliseconds(2)});
  std::map<std::optional<std::size_t>, std::shared_ptr<stage_store>> disks;
  std::uint64_t processes = 0;
  drawn.plug = [&](plug_ins& own, std::optional<std::size_t> host) {
    own.data = counting_text();
    if (!own.resumed) disks[host] = stage_store_in_memory();
    const auto model = watched(native_split_model(o, own, nodes_of_host(o, std::nullopt)), watch);
    const auto meet = [&](const host_offer& one) {
      std::map<std::size_t, host_offer> all;
      while (all.size() < o.hosts.list.size()) all.emplace(all.size(), one);
      return all;
    };
    own.split = std::make_shared<split_inputs>(split_inputs{.model = model,
                                                            .store = disks[host],
                                                            .host = host,
                                                            .process_number = 1000 * ++processes,
                                                            .meet = meet});
  };
  return run_scenario(drawn);
}

/// Several pipelines do not go back to a checkpoint together, so a part needs a holder that lasts.
bool have_all_holders_failed(const scenario& drawn, const run_history& history) {
  const auto parts = drawn.options.split.parts;
  std::vector<std::set<std::size_t>> failed(parts);
  for (const auto& fault : drawn.host_faults) {
    if (fault.what <= host_fault::kind::leave) failed[fault.host % parts].insert(fault.host);
  }
  for (const auto& event : history.events) {
    if (const auto* one = std::get_if<run_history::restarted>(&event.what))
      failed[one->member.value % parts].insert(one->member.value);
  }
  return std::ranges::any_of(
      failed, [&](const auto& holders) { return holders.size() == pipelines_of(drawn.options); });
}

/// Whether a pipeline is whole again after each fault, and no stage is lost once another has
/// finished.
bool must_finish(const scenario& drawn, const run_history& history) {
  if (pipelines_of(drawn.options) > 1 && have_all_holders_failed(drawn, history)) return false;
  for (const auto& fault : drawn.host_faults) {
    const bool is_for_good =
        fault.what == host_fault::kind::kill || fault.what == host_fault::kind::leave;
    if (is_for_good && pipelines_of(drawn.options) == 1) return false;
  }
  bool has_finished = false;
  for (const auto& event : history.events) {
    const auto* report = std::get_if<member_report>(&event.what);
    has_finished =
        has_finished || (report != nullptr && report->round.value == drawn.options.rounds.max);
    if (has_finished && drawn.on_hosts() &&
        std::holds_alternative<run_history::restarted>(event.what))
      return false;
  }
  return true;
}

void check_undisturbed_bits(const scenario& drawn, const run_history& history,
                            invariant_checks& checks) {
  scenario calm{drawn.seed, drawn.options};
  calm.options.hosts.list.clear();
  calm.options.faults = {};
  calm.options.emulate = {};
  const auto expected = run_watched(calm, checks).results.at(0).stages;
  for (const auto& result : history.results) {
    for (const auto& one : result.stages) {
      if (result.succeeded())
        checks.check(
            invariant::resume_is_exact, one.part_hash == expected.at(one.node).part_hash, [&] {
              return "part " + std::to_string(one.part) + " differs from the undisturbed run's";
            });
    }
  }
}

}  // namespace

scenario draw_pipelines(std::uint64_t seed) {
  scenario drawn{.seed = seed, .topology = "pipelines"};
  messages::random_source random(messages::substream(seed, "pipelines"));
  draw_pipeline_training(drawn, random);
  draw_pipeline_faults(drawn, random);
  return drawn;
}

seed_report simulate_pipelines(const scenario& drawn) {
  seed_report report{drawn.seed, drawn.topology, drawn.features, faults_of(drawn)};
  auto& checks = report.checks;
  const auto history = run_watched(drawn, checks);
  report.outcome = history.results.empty() ? "no_result" : to_string(history.results[0].stopped_by);
  report.trace = trace_of(history);
  check_ending(history, checks);
  check_repeated(history, run_watched(drawn, checks), checks);
  std::set<std::uint64_t> parts;
  std::string details;
  for (const auto& result : history.results) {
    if (!result.succeeded()) details += "; " + result.detail;
    for (const auto& one : result.stages) {
      if (result.succeeded()) parts.insert(one.part);
    }
  }
  if (must_finish(drawn, history))
    checks.check(invariant::enough_hosts_finish, parts.size() == drawn.options.split.parts,
                 [&] { return "a part of the model is missing at the end" + details; });
  if (pipelines_of(drawn.options) == 1) check_undisturbed_bits(drawn, history, checks);
  return report;
}

}  // namespace starling::actors

#include "deploy/experiments/bench/scaling/bench_scaling.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/swarm/memory_forecast.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"

namespace starling::deploy {

namespace {

/// Of one member in one round.
struct member_cost {
  double cpu_seconds = 0;
  double link_seconds = 0;
  double sent_bytes = 0;
  double server_state_bytes = 0;
  double model_bytes = 0;

  [[nodiscard]] double round_seconds() const { return cpu_seconds + link_seconds; }
};

swarm_options scaling_swarm(const scaling_case& c, std::size_t members) {
  swarm_options options;
  options.nodes = members;
  options.topology = topology::mesh{};
  options.model = model::mlp{{784, c.hidden, 10}};
  options.data = dataset::digits{.samples = 2 * c.batch + 10, .test_fraction = 0.1};
  options.partition = partition::resampled{.examples = c.batch / members};  // all batches are full
  options.strategy = strategy::sgd{
      .learning_rate = 0.01F, .work = {.batch = c.batch / members, .local_steps = c.local_steps}};
  options.server.step = server::adam{};
  options.exchange.shards = shard_mode::on;
  options.rounds.max = c.rounds;
  options.rounds.deadline = {};
  options.evaluation = {.every = 0, .samples = 1};
  return options;
}

member_cost measure_member(const scaling_case& c, std::size_t members) {
  auto options = scaling_swarm(c, members);
  // Each pair has a link of its own, and a member uses all of its links at the same time.
  options.emulate.bandwidth_bits_per_second =
      c.megabits_per_second * 1'000'000 / std::max<std::size_t>(1, members - 1);
  options.emulate.latency = std::chrono::microseconds(c.latency_microseconds);
  auto ready = actors::prepare(options);
  const auto counters = ready.run.counters;
  const auto model_bytes = static_cast<double>(ready.run.dimension * sizeof(float));
  actors::run_settings settings;
  settings.virtual_time = true;
  const double cpu_before = cpu_seconds();
  const auto result = succeeded(actors::run_in_process(std::move(ready.run), settings));
  const auto rounds = static_cast<double>(c.rounds);
  const double member_rounds = rounds * static_cast<double>(members);
  return {.cpu_seconds = (cpu_seconds() - cpu_before) / member_rounds,
          .link_seconds = result.virtual_seconds / rounds,
          .sent_bytes = static_cast<double>(result.bytes_sent) / member_rounds,
          .server_state_bytes = static_cast<double>(counters->server_state_bytes.load()),
          .model_bytes = model_bytes};
}

/// What grows with the model, if each member is a host of its own.
double estimate_member_bytes(const scaling_case& c, std::size_t members) {
  auto options = scaling_swarm(c, members);
  for (std::size_t i = 0; i < members; ++i) {
    options.hosts.list.push_back({.name = "host-" + std::to_string(i), .address = {}});
  }
  const auto host = actors::forecast_memory(options, {}, {}).hosts.front();
  return static_cast<double>(host.peak() - host.program - host.data);
}

void add_perceptron_rows(const scaling_case& c, std::size_t members, const member_cost& alone,
                         bench_sink& out) {
  constexpr double mebibyte = 1 << 20;
  const auto cost = members == 1 ? alone : measure_member(c, members);
  const auto n = static_cast<double>(members);
  const double model = cost.model_bytes / mebibyte;
  const auto add = [&](const char* basis, const char* unit, double value, const char* limit_what,
                       double limit) {
    out.add({"scaling",
             {{"members", std::to_string(members)}, {"basis", json_text(basis)}},
             unit,
             {value},
             limit_what,
             limit});
  };
  const char* const timing = members == 1 ? "measured" : "simulated";
  add("measured", "ms of CPU per member and round", 1e3 * cost.cpu_seconds,
      "one member's, divided by the members", 1e3 * alone.cpu_seconds / n);
  add(timing, "ms per round, with a core and a link for each member", 1e3 * cost.round_seconds(),
      "the CPU time alone", 1e3 * cost.cpu_seconds);
  add(timing, "times as fast as one member", alone.round_seconds() / cost.round_seconds(),
      "computed: the members", n);
  add("measured", "MiB sent per member and round", cost.sent_bytes / mebibyte,
      "computed: an all-reduce", 2 * (n - 1) / n * model);
  add("measured", "MiB of server optimizer state per member", cost.server_state_bytes / mebibyte,
      "computed: two moments, divided by the members", 2 * model / n);
  add("estimated", "MiB per member as a host, without program, buffers and data",
      estimate_member_bytes(c, members) / mebibyte, "computed: a model, an update and the moments",
      (2 + 2 / n) * model);
}

}  // namespace

void bench_scaling(const scaling_case& c, bench_sink& out) {
  if (c.width % 64 != 0)
    throw invalid_swarm("--width", std::to_string(c.width) + " is not a multiple of 64");
  for (const std::size_t members : c.members) {
    if (!c.perceptron || (members > 0 && c.batch % members == 0)) continue;
    throw invalid_swarm("--members", std::to_string(members) + " does not divide --batch, " +
                                         std::to_string(c.batch));
  }
  std::optional<member_cost> alone;
  std::vector<bench_step> steps;
  for (const std::size_t members : c.perceptron ? c.members : std::vector<std::size_t>()) {
    steps.push_back({"MLP, " + std::to_string(members) + " members", [&, members] {
                       if (!alone) alone = measure_member(c, 1);
                       add_perceptron_rows(c, members, *alone, out);
                     }});
  }
  out.run(steps);
  if (!c.groups.empty()) bench_split(c, out);
}

}  // namespace starling::deploy

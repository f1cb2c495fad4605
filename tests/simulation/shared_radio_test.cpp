// Swarms whose nodes are all boards on one LoRa channel.

#include <doctest/doctest.h>

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/edge/gateway/native_agent.hpp"
#include "actors/edge/gateway/stand_in.hpp"
#include "deploy/config/swarm_file.hpp"
#include "tests/transports/radio/echoing_agent.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

struct field_run {
  run_result result;
  actors::agent_counts counts;                      ///< Of all boards.
  std::vector<std::uint64_t> updates;               ///< By board.
  std::map<std::size_t, transports::airtimes> air;  ///< By sender, on a shared medium.
};

field_run run_field(std::size_t boards, const std::string& agent, const std::string& sections) {
  std::string text = "swarm: {seed: 7, nodes: " + std::to_string(boards) + "}\n" + sections + R"(
model: {kind: mlp, layers: [64, 32, 10]}
strategy: {kind: sgd, learning_rate: 0.3, batch: 16, local_steps: 10}
data: {kind: digits, side: 8, samples: 3000}
radio.agents:
)";
  for (std::size_t i = 0; i < boards; ++i)
    text += "  - {name: b" + std::to_string(i) + ", port: native, drift: 0, " + agent + "}\n";
  const auto file = deploy::read_swarm_text(text, "", "/");
  REQUIRE_MESSAGE(file, text);
  auto run = actors::prepare(file->options, {}).run;
  field_run out;
  actors::gateway_lines lines;
  lines.on_air = [&](std::size_t sender, auto start, auto length) {
    out.air[sender][start] = length;
  };
  for (std::uint32_t i = 0; i < boards; ++i) {
    const messages::agent_key key{static_cast<unsigned char>(i)};
    lines.agents.push_back({.board = {i},
                            .pipe = actors::make_native_agent({.wired = 1, .secret = key}),
                            .keys = {key}});
  }
  const auto gateway = actors::gateway_of(run);
  const auto stand_ins = run.agents;
  gateway->attach(std::move(lines));
  actors::run_settings how;
  how.virtual_time = true;
  out.result = actors::run_in_process(std::move(run), how);
  const auto add = [&](const actors::agent_counts& all) {
    for (const auto& [name, count] : all) out.counts[name] += count;
    out.updates.push_back(all.contains("updates") ? all.at("updates") : 0);
  };
  for (const auto& channel : gateway->channels()) {
    for (const auto& last : channel.reports()) {
      stand_ins[last.board.value]->listen({.on_counts = add});
      stand_ins[last.board.value]->finish(last, false);
    }
  }
  return out;
}

std::string rounds_of(const std::string& topology, const std::string& rounds) {
  return "topology: {kind: " + topology + "}\nrounds: {" + rounds + "}\n";
}

}  // namespace

TEST_CASE("30 boards that lose a tenth of the packets learn on one channel as on 30") {
  for (const std::string topology : {"gossip", "ring", "hierarchical"}) {
    CAPTURE(topology);
    const auto agent = "link: lora, data_rate: 5, loss: 0.1";
    const auto sections = rounds_of(topology, "max: 6, deadline: 2min") + "radio.speed: 1000\n";
    auto shared = run_field(30, agent, sections);
    auto separate = run_field(30, agent, sections + "radio.shared_medium: false\n");
    REQUIRE(shared.result.succeeded());
    CHECK(shared.counts["updates"] >= 0.95 * 30 * 6);
    CHECK(shared.result.accuracy > 0.4);
    CHECK(std::abs(shared.result.accuracy - separate.result.accuracy) <= 0.02);
    CHECK(shared.air.size() == 31);
    for (const auto& sender : shared.air) CHECK(transports::busiest_hour(sender.second) <= 36s);
    if (topology == "hierarchical") {
      CHECK(4 * shared.counts["gateway_airtime_milliseconds"] <=
            separate.counts["gateway_airtime_milliseconds"]);
    }
  }
}

TEST_CASE("an outage of all boards uses up no round, and one that lasts ends the run") {
  for (const std::string topology : {"ring", "star"}) {
    CAPTURE(topology);
    const auto sections = rounds_of(topology, "max: 100, deadline: 20s");
    const auto calm = run_field(3, "link: wire", sections);
    auto interrupted = run_field(3, "link: wire, gap: 45s, gap_every: 75s", sections);
    CHECK(interrupted.result.rounds == 100);
    CHECK(interrupted.result.virtual_seconds > 100);
    CHECK(interrupted.counts["updates"] >= 100);
    CHECK(interrupted.counts["rounds_without_training"] == 0);
    CHECK(std::abs(interrupted.result.accuracy - calm.result.accuracy) <= 0.03);

    const auto dead = run_field(3, "link: wire, silent_from: 4", sections).result;
    CHECK((dead.stopped_by == stop_reason::quorum_lost && dead.rounds == 3));
    CHECK(dead.detail.starts_with("no board could train in round 4"));
    CHECK(dead.virtual_seconds >= 60);
  }
}

TEST_CASE("where the duty cycle is not enough for all boards, they take turns") {
  const auto run = run_field(4, "link: lora", rounds_of("star", "max: 40, deadline: 10min"));
  const auto seen = std::ranges::minmax(run.updates);
  CHECK_MESSAGE(2 * seen.min >= seen.max, seen.min, " and ", seen.max);
}

TEST_CASE("boards without samples train nothing, and the run says so") {
  auto run = run_field(4, "samples: own", rounds_of("ring", "max: 4, deadline: 20s"));
  CHECK((run.result.stopped_by == stop_reason::nothing_trained && run.result.rounds == 0));
  CHECK(run.result.model.empty());
}

TEST_CASE("a round waits for a board that is slower than the deadline") {
  auto run = run_field(1, "link: lora", rounds_of("star", "max: 3, deadline: 1s"));
  CHECK(run.result.succeeded());
  CHECK(run.counts["updates"] == 3);
}

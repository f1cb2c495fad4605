// Each federated method meets topologies, liars, reputation, bad links and checkpoints.

#include <cmath>
#include <iterator>
#include <set>
#include <sstream>

#include "actors/core/plan/round_roster.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "deploy/library/described_swarm.hpp"
#include "tests/simulation/swarms.hpp"
#include "tests/support/scratch_folder.hpp"

namespace {

using namespace simulation;

/// `sets`: KEY=VALUE, parted by blanks.
swarm_options with(const std::string& sets) {
  const support::scratch_folder folder;
  std::istringstream words(sets);
  return read_swarm(folder.write("swarm.yaml", R"(
swarm: {nodes: 10}
topology: {kind: star}
rounds: {max: 40}
model: {kind: mlp, layers: [auto, 24, auto]}
strategy: {batch: 16}
data: {kind: digits, samples: 2000, side: 10}
evaluation: {every: 0}
)"),
                    {std::istream_iterator<std::string>(words), {}});
}

training of(const swarm_options& o) {
  static const auto data = optimizers::load(o.data, 7).value();
  return swarm_builder(o).build().train(o.model, o.strategy, data, o.partition).virtual_time();
}

run_result ran(const std::string& sets) {
  auto result = of(with(sets)).run();
  REQUIRE_MESSAGE(result.succeeded(), summary(result));
  return result;
}

const std::string sharded =
    " strategy.kind=adamw strategy.learning_rate=0.03 strategy.local_steps=1 "
    "strategy.sharded=true ";
const std::string fedbuff =
    " rounds.mode=asynchronous rounds.fedbuff=true rounds.buffer=5 faults.work=100ms "
    "rounds.max=400 ";
const std::string liars = " adversaries.count=2 adversaries.scale=6 ";
const std::string defence =
    " aggregation.rule=multi_krum aggregation.byzantine=2 aggregation.reputation.enabled=true "
    "aggregation.detect=distance ";

const std::vector<std::string> anywhere{"server.kind=momentum",
                                        "server.kind=nesterov",
                                        "server.kind=adagrad server.learning_rate=0.1",
                                        "server.kind=adam",
                                        "server.kind=yogi",
                                        "strategy.kind=scaffold",
                                        "strategy.kind=fednova",
                                        "strategy.kind=feddyn",
                                        "strategy.kind=scaffold server.kind=momentum",
                                        "strategy.local_steps_max=40",
                                        "strategy.personal=[layers.0.bias]",
                                        "strategy.ditto=0.5",
                                        "exchange.fragments=3 server.kind=momentum",
                                        "exchange.overlap=true",
                                        "exchange.overlap=true exchange.fragments=2"};

/// With those that need a star or a mesh.
std::vector<std::string> in_star_and_mesh() {
  std::vector<std::string> all{
      "exchange.compression=top_k:0.1+int4",
      "exchange.compression=int4 exchange.fragments=2 exchange.overlap=true"};
  auto both = anywhere;
  both.insert(both.end(), {sharded, "aggregation.by_loss.drop=2"});
  for (const auto& one : both) all.insert(all.end(), {one, one + " topology.kind=mesh"});
  return all;
}

/// Guessing gives 0.1, and plain averaging 0.8.
constexpr double learned = 0.65;

}  // namespace

TEST_CASE("each federated method learns on each kind of topology, over links that lose") {
  for (const char* topology :
       {"star", "hierarchical", "mesh", "ring", "pairs", "gossip topology.pull=true"}) {
    for (const auto& method : anywhere) {
      const auto sets = method + " links.emulate.loss=0.03 topology.kind=" + topology;
      CHECK_MESSAGE(ran(sets).accuracy > learned, sets);
    }
  }
}

TEST_CASE("each federated method learns beside liars, who lose their reputation") {
  CHECK(ran(liars).accuracy < 0.3);
  for (auto sets : in_star_and_mesh()) {
    CAPTURE(sets);
    const auto result = ran(sets.append(liars).append(defence));
    CHECK(result.accuracy > learned);
    CHECK(result.reputation.at({9}) < result.reputation.at({1}));
    CHECK(ran(sets + "adversaries.attack=inner_product adversaries.scale=20").accuracy > learned);
  }
}

TEST_CASE("each federated method goes on from a checkpoint to the same bits, also on threads") {
  auto all = in_star_and_mesh();
  for (auto& one : all) one += liars + defence;
  all.insert(all.end(),
             {"topology.kind=hierarchical server.kind=momentum server.every_level=true",
              "topology.kind=hierarchical exchange.fragments=3 exchange.compression=int8",
              "rounds.sample=0.3 exchange.compression=top_k:0.05+int4",
              "exchange.shards=on exchange.compression_down=int4 exchange.fragments=2",
              "rounds.sample=0.2 strategy.kind=scaffold server.kind=adam",
              "topology.kind=pairs server.kind=nesterov",
              "topology.kind=mesh coordination.mode=vote server.kind=nesterov"});
  for (const auto& sets : all) {
    CAPTURE(sets);
    const support::scratch_folder folder;
    const auto file = folder.path() / "checkpoint";
    // A flush would make the last round of each shorter run another one.
    const auto o = with(sets + " rounds.max=12 rounds.deadline=60s exchange.flush=false");
    // On threads a voter may hear the decision before all proposals, and then takes no step.
    const auto whole = of(o).virtual_time(sets.find("vote") != std::string::npos).run();
    of(o).max_rounds(4).checkpoint(file, 4).run();
    of(o).max_rounds(7).resume(file).checkpoint(file, 7).run();
    const auto resumed = of(o).resume(file).run();
    CHECK(resumed.model_hash == whole.model_hash);
    REQUIRE(resumed.personal.size() == whole.personal.size());
    if (!whole.personal.empty()) CHECK(resumed.personal[3].model == whole.personal[3].model);
  }
}

TEST_CASE("a member that crashes or is away finds back to fragments and server steps") {
  for (const char* topology : {"star", "mesh"}) {
    auto o = with(std::string("exchange.fragments=3 server.kind=momentum rounds.quorum=0.7 "
                              "faults.work=10ms topology.kind=") +
                  topology);
    o.faults.crashes = {{{2}, {11}}};
    o.faults.absences = {{{3}, {5}, {16}}};
    const auto result = of(o).run();
    CHECK(result.restarts == 1);
    CHECK(result.accuracy_min > learned);
  }
}

TEST_CASE("fragments and compressed updates save the bytes that they should") {
  const auto bytes = [](const std::string& sets) {
    return static_cast<double>(ran(sets).bytes_sent);
  };
  for (const std::string topology :
       {"topology.kind=star", "topology.kind=hierarchical", "topology.kind=ring"}) {
    CHECK(bytes(topology + " exchange.fragments=4") < 0.28 * bytes(topology));
  }
  const std::string compressed = "exchange.compression=top_k:0.05+int4";
  CHECK(bytes(compressed) < 0.06 * bytes(""));
  CHECK(bytes(compressed + " exchange.compression_down=none") > 0.45 * bytes(""));
}

TEST_CASE("with overlap a round takes as long as its work, not as that and the way") {
  for (const std::string topology : {"star", "ring"}) {
    const auto sets = "faults.work=100ms links.emulate.latency=40ms topology.kind=" + topology;
    CHECK(ran(sets).virtual_seconds >= 40 * 0.139);
    const double seconds =
        ran(sets + " exchange.overlap=true exchange.flush=false").virtual_seconds;
    CHECK(seconds >= 39 * 0.1);
    CHECK(seconds < 41 * 0.1);
  }
}

TEST_CASE("sharded moments do what one learner does with all batches") {
  for (const std::string kind : {"adam", "adamw"}) {
    const auto sets = sharded +
                      "strategy.batch=2000 rounds.max=10 strategy.epsilon=1e-4 "
                      "strategy.weight_decay=0.01 strategy.schedule=cosine strategy.kind=" +
                      kind;
    const auto alone = ran(sets + " swarm.nodes=1 strategy.sharded=false").model;
    const auto together = ran(sets + " topology.kind=mesh").model;
    float off = 0;
    for (std::size_t i = 0; i < alone.size(); ++i)
      off = std::max(off, std::abs(alone.values()[i] - together.values()[i]));
    CHECK(off < 1e-3F);  // a thirtieth of a step: sums in another order
  }
}

TEST_CASE("members of a mesh in one process take a server step once") {
  struct counted final : optimizers::server_step {
    mutable int calls = 0;
    messages::tensor next(const inputs& in, optimizers::server_memory& memory) const override {
      ++calls;
      return memory.first = in.combined;
    }
  };
  const auto own = std::make_shared<counted>();
  swarm_builder(with("topology.kind=mesh")).server(own).build().train().virtual_time().run();
  CHECK(own->calls == 40);
}

TEST_CASE("in FedBuff nobody waits") {
  const auto result = ran(fedbuff + "faults.slow=2 rounds.staleness_max=30");
  CHECK(result.accuracy > learned);
  CHECK(result.virtual_seconds < 400.0 / 82 + 0.1);  // 8 answer ten times a second, 2 once
  CHECK(refused(result, 0, refusal::stale) > 0);
  CHECK(refused(ran(fedbuff + "faults.slow=2"), 0, refusal::too_stale) > 0);
}

TEST_CASE("FedBuff meets liars, silent members, compression and checkpoints") {
  CHECK(ran(fedbuff + liars + defence + "rounds.buffer=8").accuracy > learned);
  CHECK(
      ran(fedbuff + "rounds.buffer=10 rounds.max=1600 adversaries.count=2 adversaries.attack=drop")
          .accuracy > learned);
  CHECK(
      ran(fedbuff + "exchange.compression=int4 links.emulate.loss=0.02 links.emulate.duplicate=0.1")
          .accuracy > learned);
  const support::scratch_folder folder;
  const auto file = folder.path() / "checkpoint";
  const auto o = with(fedbuff + "server.kind=momentum server.learning_rate=0.3");
  of(o).checkpoint(file, 100).run();
  CHECK(of(o).max_rounds(410).resume(file).run().accuracy > learned);
}

TEST_CASE("judged by loss, a majority of liars is left out") {
  const auto result = ran("adversaries.count=6 aggregation.by_loss.drop=6");
  CHECK(result.accuracy > learned);
  CHECK(refused(result, 9, refusal::outvoted) > 2 * refused(result, 0, refusal::outvoted));
}

TEST_CASE("personal models do better on their members' examples than the joint one") {
  for (const std::string method : {"strategy.personal=[layers.1]", "strategy.ditto=0.1"}) {
    const auto result = ran(method + " data.partition.kind=labels_per_node");
    REQUIRE(result.personal.size() == 10);
    double gain = 0;
    for (const auto& one : result.personal) {
      CHECK(one.model.size() == result.model.size());
      CHECK(one.examples < 200);  // of 400: its own classes
      gain += (one.accuracy - one.joint_accuracy) / 10;
    }
    CHECK(gain > 0.1);
  }
}

TEST_CASE("with personal layers, the figures and the result are of the best round's own models") {
  const std::string method =
      "strategy.personal=[layers.1] data.partition.kind=labels_per_node evaluation.every=1 ";
  const auto first = ran(method + "rounds.max=1");
  double right = 0, examples = 0;
  for (const auto& one : first.personal) {
    right += one.accuracy * static_cast<double>(one.examples);
    examples += static_cast<double>(one.examples);
  }
  CHECK(first.accuracy == doctest::Approx(right / examples));
  CHECK(first.per_round[0].accuracy == doctest::Approx(first.accuracy).epsilon(0.1));  // a sample

  const support::scratch_folder folder;
  const auto file = folder.write("saved", "");
  const auto patient = method + "rounds.patience=5 rounds.min_delta=1e9 ";
  of(with(patient + "rounds.max=3")).checkpoint(file, 1).run();
  for (const auto& stopped : {ran(patient), of(with(patient)).resume(file).run()}) {
    CHECK(stopped.rounds == 6);
    CHECK(stopped.loss == first.loss);
    CHECK(stopped.personal.at(3).model == first.personal.at(3).model);
  }
}

TEST_CASE("patience can follow the accuracy, in either direction") {
  const std::string patient = "evaluation.every=1 rounds.patience=2 rounds.monitor=accuracy ";
  const auto highest = ran(patient);
  CHECK(highest.accuracy ==
        std::ranges::max(highest.per_round, {}, &round_report::accuracy).accuracy);
  const auto lowest = ran(patient + "rounds.monitor_mode=min");
  CHECK(lowest.best_round == 1);
  CHECK(lowest.rounds == 3);
}

TEST_CASE("of a population only those who are drawn hear of a round") {
  const auto result =
      ran("swarm.nodes=20000 rounds.sample=0.0005 data.partition.kind=resampled strategy.batch=15");
  CHECK(result.accuracy > learned);
  CHECK(result.samples == 40 * 10 * 10 * 15);
  CHECK(result.bytes_sent < 40 * 21 * result.model.bytes().size());
}

TEST_CASE("liars may be in every draw") {
  const auto o =
      with("swarm.nodes=100 rounds.sample=0.1 adversaries.count=20 adversaries.in_every_draw=true");
  const actors::round_roster roster(o);
  std::set<node_id> ever;
  for (round_number r{1}; r.value <= 100; ++r) {
    std::vector<node_id> asked;
    for (std::uint32_t i = 0; i < 100; ++i) {
      if (roster.drawn({i}, r)) asked.push_back({i});
    }
    REQUIRE(asked == roster.all_drawn(r));
    REQUIRE(asked.size() == 10);
    CHECK((asked[7].value < 80 && asked[8].value >= 80));
    ever.insert(asked.begin(), asked.end());
  }
  CHECK(ever.size() == 100);
}

TEST_CASE("federated methods that cannot work are refused by their key") {
  for (const auto& [sets, key] : std::vector<std::pair<std::string, std::string>>{
           {"rounds.fedbuff=true", "rounds.fedbuff"},
           {sharded + "strategy.local_steps=2", "strategy.sharded"},
           {sharded + "server.kind=adam", "strategy.sharded"},
           {"strategy.personal=[layers]", "strategy.personal"},
           {"strategy.personal=[head]", "strategy.personal"},
           {"strategy.local_steps_max=3", "strategy.local_steps_max"},
           {"exchange.fragments=9999", "exchange.fragments"},
           {"exchange.fragments=2 strategy.kind=scaffold", "exchange.fragments"},
           {"exchange.compression=int3", "exchange.compression"},
           {"exchange.compression_down=int3", "exchange.compression_down"},
           {"exchange.compression=int4 topology.kind=ring", "exchange.compression"},
           {"objective.kind=function strategy.kind=pso server.kind=adam", "server.kind"}}) {
    const auto o = with(sets);
    std::string blamed;
    try {
      static_cast<void>(actors::prepare(o, {}));
    } catch (const invalid_swarm& why) {
      blamed = why.key();
    }
    CHECK(blamed == key);
  }
}

// Checkpoints are written whatever the timing, and a resumed run ends as an uninterrupted one.

#include <cmath>
#include <set>

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/snapshot_driver.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/simulator/drawn_swarms.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/checkpoint_file.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"
#include "tests/simulation/swarms.hpp"
#include "tests/support/places.hpp"

using namespace simulation;
using actors::checkpoint;

namespace {

struct checkpointed_run {
  run_result result;
  std::vector<checkpoint> written;
};

/// `from` goes through the bytes of the file.
actors::plan plan_resuming(const swarm_options& o, const checkpoint* from) {
  actors::plug_ins own;
  if (from != nullptr) {
    const auto read = deploy::read_checkpoint(deploy::checkpoint_bytes(*from, "it"), {"it", ""});
    REQUIRE(read);
    own.resumed = std::make_shared<const checkpoint>(*read);
  }
  return actors::prepare(o, own).run;
}

checkpointed_run run_plan_checkpointed(actors::plan run, bool virtual_time) {
  checkpointed_run out;
  actors::run_settings settings;
  settings.virtual_time = virtual_time;
  settings.threads = 2;
  settings.on_checkpoint = [&out](const checkpoint& c) { out.written.push_back(c); };
  out.result = actors::run_in_process(std::move(run), settings);
  return out;
}

checkpointed_run run_checkpointed(const swarm_options& o, const checkpoint* from = nullptr,
                                  bool virtual_time = true) {
  return run_plan_checkpointed(plan_resuming(o, from), virtual_time);
}

swarm_options with_tiny_task(swarm_options o) {
  o.model = model::softmax{};
  o.strategy = strategy::adam{.work = {.batch = 4, .local_steps = 1}};
  o.data = dataset::digits{.samples = 100, .side = 4};
  o.rounds.max = 12;
  o.checkpoint.every = 4;
  return o;
}

swarm_options six_at_quorum(const topology::options& who) {
  auto o = with_tiny_task(ten_nodes(who));
  o.nodes = 6;
  o.rounds.quorum = 0.6;
  return o;
}

/// A drawn swarm with one of the features that remember something between rounds.
swarm_options drawn_with_memory(std::uint64_t seed) {
  auto o = with_tiny_task(actors::draw_swarm(seed));
  const bool asynchronous = o.rounds.mode == round_mode::asynchronous;
  switch (seed % 6) {
    case 1:
      o.adversaries = {1, attack::mimic{.warmup = 6}};
      break;
    case 2:
      o.aggregation.reputation.enabled = true;
      o.server.step = server::nesterov{};
      break;
    case 3:
      o.topology = topology::mesh{};
      o.coordination.mode = coordination_mode::vote;
      o.rounds.mode = asynchronous ? round_mode::synchronous : o.rounds.mode;
      break;
    case 4:
      o.topology = topology::star{};
      o.rounds.mode = round_mode::asynchronous;
      o.rounds.fedbuff = true;
      o.rounds.sample = 1;
      break;
    case 5:
      o.topology = topology::gossip{.fanout = 2, .adaptive = true};
      o.rounds.mode = round_mode::asynchronous;
      o.objective = objective::function{.name = "rastrigin", .dimension = 3};
      o.strategy = strategy::pso{};
      break;
    default:
      o.rounds.patience = 3;
  }
  return o;
}

/// Some drawn settings do not combine, such as reputation with a buffer of one.
bool is_accepted(const swarm_options& o) {
  try {
    plan_resuming(o, nullptr);
    return true;
  } catch (const invalid_swarm&) {
    return false;
  }
}

void check_same_end(const run_result& resumed, const run_result& whole, std::uint64_t after) {
  CHECK(resumed.stopped_by == whole.stopped_by);
  CHECK(resumed.model_hash == whole.model_hash);
  CHECK(resumed.best_round == whole.best_round);
  CHECK(resumed.reputation == whole.reputation);
  for (const auto& r : resumed.per_round) {
    REQUIRE((r.round > after && r.round <= whole.per_round.size()));
    CHECK(r.accepted == whole.per_round[r.round - 1].accepted);
  }
}

}  // namespace

TEST_CASE("resume: any swarm with any faults ends with the bits of the uninterrupted run") {
  int completed = 0;
  for (std::uint64_t seed = 1; seed <= 90; ++seed) {
    CAPTURE(seed);
    auto o = drawn_with_memory(seed);
    if (!is_accepted(o)) continue;
    const auto killed = run_checkpointed(o);
    o.checkpoint.every = 0;
    const auto whole = run_checkpointed(o).result;
    check_same_end(killed.result, whole, 0);  // checkpoints change nothing
    for (const auto& from : killed.written) {
      if (from.round.value >= whole.rounds) continue;
      CAPTURE(from.round.value);
      check_same_end(run_checkpointed(o, &from).result, whole, from.round.value);
    }
    if (whole.stopped_by != stop_reason::rounds_done) continue;
    ++completed;
    REQUIRE_FALSE(killed.written.empty());
    CHECK(killed.written.back().round.value == 12);

    // Made longer, twice: the shorter runs end in another way than the longer one passes there.
    auto shorter = o;
    shorter.checkpoint.every = 100;
    shorter.rounds.max = 1 + seed % 5;
    const auto first = run_checkpointed(shorter);
    REQUIRE(first.written.size() == 1);
    shorter.rounds.max = 7;
    const auto second = run_checkpointed(shorter, &first.written.back());
    REQUIRE(second.written.size() == 1);
    check_same_end(run_checkpointed(o, &second.written.back()).result, whole, 7);
  }
  CHECK(completed >= 40);
}

TEST_CASE("resume: every checkpoint is written at quorum 0.6 with an absent node, in real time") {
  for (const topology::options& who : std::initializer_list<topology::options>{
           topology::mesh{}, topology::gossip{.fanout = 3}, topology::star{},
           topology::hierarchical{.layers = 2}}) {
    CAPTURE(who.index());
    auto o = six_at_quorum(who);
    o.nodes = 9;
    o.rounds.deadline = 0s;  // nothing depends on how fast this machine is
    o.faults.absences = {{node_id{1}, round_number{2}, round_number{10}}};
    if (std::holds_alternative<topology::gossip>(who)) o.rounds.mode = round_mode::asynchronous;
    const auto first = run_checkpointed(o, nullptr, true);
    REQUIRE(first.written.size() == 3);
    const auto rest = run_checkpointed(o, &first.written[0], false);
    CHECK(rest.result.stopped_by == stop_reason::rounds_done);
    CHECK(rest.result.per_round.front().round == 5);
    REQUIRE(rest.written.size() == 2);
    CHECK(rest.written[0].round.value == 8);
    CHECK(rest.written[0].snapshot.empty());
  }
}

TEST_CASE("resume: checkpoints do not wait for a straggler, and hold its last state") {
  auto o = six_at_quorum(topology::mesh{});
  o.faults = {.work = 100ms, .slow = 1, .slow_factor = 10};
  o.rounds.max = 30;
  auto written = run_checkpointed(o).written;
  REQUIRE(written.size() == 8);
  CHECK(written[0].states[0].empty());  // it has not finished a round yet
  CHECK_FALSE(written[3].states[0].empty());
  written[0].snapshot.clear();
  CHECK(run_checkpointed(o, &written[0]).result.stopped_by == stop_reason::rounds_done);
  o.topology = topology::star{};  // here it is called again before it has ever answered
  CHECK_FALSE(run_checkpointed(o).written.at(0).states[0].empty());
}

TEST_CASE("resume: a peer whose saved state is old adopts the others' model before it works") {
  auto o = with_tiny_task(ten_nodes(topology::mesh{}));
  o.nodes = 4;
  o.strategy = strategy::sgd{.learning_rate = 0.5F};
  o.rounds.max = 13;
  const auto whole = run_checkpointed(o);
  const auto loss_error = [&](const checkpoint& from) {
    return std::abs(run_checkpointed(o, &from).result.loss - whole.result.loss);
  };
  auto from = whole.written.at(2);
  from.states[0] = whole.written[0].states[0];
  const double taken_as_recent = loss_error(from);
  from.extras[0] = whole.written[0].extras[0];  // saved in round 4, not 12
  CHECK(loss_error(from) < taken_as_recent / 2);
}

TEST_CASE("resume: a run that began from a given model needs it no more") {
  for (const topology::options& who :
       std::initializer_list<topology::options>{topology::mesh{}, topology::star{}}) {
    auto o = six_at_quorum(who);
    o.server.step = server::nesterov{};
    const auto from_zeros = [](const swarm_options& options) {
      actors::plug_ins own;
      own.start = [](const optimizers::model& m) { return messages::tensor(m.dimension()); };
      return run_plan_checkpointed(actors::prepare(options, own).run, true);
    };
    const auto whole = from_zeros(o).result;
    auto shorter = o;
    shorter.rounds.max = 1;
    check_same_end(run_checkpointed(o, &from_zeros(shorter).written.at(0)).result, whole, 1);
  }
}

TEST_CASE("resume: without a snapshot a sampled hierarchy still ends with the same bits") {
  for (const bool particles : {false, true}) {
    CAPTURE(particles);
    auto o = with_tiny_task(ten_nodes(topology::hierarchical{.layers = 2}));
    o.rounds.sample = 0.3;
    if (particles) {
      o.objective = objective::function{.name = "rastrigin", .dimension = 3};
      o.strategy = strategy::pso{};
      o.population.move = {{node_id{2}, node_id{5}, round_number{4}}};
    } else {
      o.server = {server::nesterov{}, true};
    }
    auto whole = run_checkpointed(o);
    REQUIRE(whole.written.size() == 3);
    whole.written[0].snapshot.clear();
    const auto rest = run_checkpointed(o, &whole.written[0]);
    CHECK(rest.result.model_hash == whole.result.model_hash);
    CHECK(rest.written.back().states == whole.written.back().states);
  }
}

TEST_CASE("resume: without a snapshot the answers in FedBuff's buffer still count") {
  auto o = six_at_quorum(topology::star{});
  o.rounds = {.max = 12, .mode = round_mode::asynchronous, .buffer = 6, .fedbuff = true};
  o.faults.work = 10ms;
  auto from = run_checkpointed(o).written.at(0);  // nodes 0 to 3 have answered
  from.snapshot.clear();
  std::set<std::string> models;
  for (const bool with_buffer : {true, false}) {
    if (!with_buffer) from.extras.clear();
    models.insert(run_checkpointed(o, &from).result.model_hash);
  }
  CHECK(models.size() == 2);
}

TEST_CASE("resume: rounds.patience keeps its best model and its count") {
  auto o = with_tiny_task(ten_nodes(topology::star{}));
  o.evaluation.every = 1;
  o.rounds.patience = 5;
  o.rounds.min_delta = 100;  // only the first round is an improvement
  const auto whole = run_checkpointed(o);
  REQUIRE(whole.result.rounds == 6);
  CHECK(whole.written.at(0).snapshot.empty());  // all are in lockstep
  const auto rest = run_checkpointed(o, &whole.written[0]).result;
  CHECK(rest.rounds == 6);
  check_same_end(rest, whole.result, 4);
}

TEST_CASE("resume: a snapshot that cannot be used is a warning, and a damaged one an error") {
  auto o = six_at_quorum(topology::mesh{});
  o.faults.work = 10ms;
  auto from = run_checkpointed(o).written.at(0);
  actors::run_settings settings;
  settings.virtual_time = true;
  CHECK(actors::resume_warning(plan_resuming(o, &from), settings).empty());
  auto cut = from;
  cut.snapshot.pop_back();
  CHECK_THROWS_WITH_AS(run_checkpointed(o, &cut), "its snapshot belongs to another swarm",
                       invalid_swarm);
  from.snapshot[0] = static_cast<std::byte>(actors::snapshot_layout + 1);
  CHECK(actors::resume_warning(plan_resuming(o, &from), settings).ends_with("wrote the snapshot"));
  CHECK(run_checkpointed(o, &from).result.stopped_by == stop_reason::rounds_done);
}

// If this fails after a change to any `saved_fields`: raise `snapshot_layout` and write the
// samples of version 3 again, with `starling run NAME.yaml --virtual-time --set rounds.max=4`.
TEST_CASE("resume: the stored checkpoints of versions 2 and 3 end as uninterrupted runs") {
  const auto folder = support::source_folder() / "tests/deploy/library/state/samples";
  // Only `emulated` has the last part. The others did not wait for the emulation.
  for (const std::string name : {"version2", "version3", "emulated"}) {
    CAPTURE(name);
    const unsigned version = name == "version2" ? 2 : 3;
    const auto file = deploy::read_swarm_file(folder / (name + ".yaml"), {}, default_set::stored);
    REQUIRE_MESSAGE(file, to_string(file.error()));
    const auto read =
        deploy::checkpoint_store::of(file->options)->read(folder / (name + ".checkpoint"));
    REQUIRE_MESSAGE(read, read.error());
    CHECK(read->version == version);
    CHECK(read->snapshot.empty() == (version == 2));
    auto as_begun = file->options;
    as_begun.rounds.deadline_given = name != "emulated";
    check_same_end(run_checkpointed(file->options, &*read).result,
                   run_checkpointed(as_begun).result, 4);
  }
}

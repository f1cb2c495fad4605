#include "deploy/library/training.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <limits>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/starling.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
namespace fs = std::filesystem;

namespace {

constexpr auto digits = dataset::digits{.samples = 400, .side = 8};

swarm_builder four() {
  return swarm_builder().nodes(4).topology(topology::ring{});
}

training learn(const swarm_builder& from = four()) {
  return from.build()
      .train(model::softmax{}, strategy::sgd{.work = {.local_steps = 2}}, digits)
      .max_rounds(4)
      .virtual_time();
}

std::string key_of_refusal(training t) {
  try {
    t.run();
  } catch (const invalid_swarm& e) {
    return e.key();
  }
  return "none";
}

}  // namespace

TEST_CASE("training: what a step of a temporary gives outlives the temporary") {
  using steps = decltype(std::declval<training>().max_rounds(5));
  static_assert(std::is_same_v<steps, training>);
  static_assert(std::is_same_v<decltype(std::declval<training&>().max_rounds(5)), training&>);
  const auto swarm = four().build();
  auto t = swarm.train(model::softmax{}, strategy::sgd{}, digits).max_rounds(2).virtual_time();
  CHECK(t.run().rounds == 2);
}

TEST_CASE("training: a checkpoint is written, sealed or not, and gone on from to the bit") {
  const support::scratch_folder folder;
  const auto& here = folder.path();
  const auto whole = learn().checkpoint(here / "state", 2).run();
  learn().max_rounds(2).checkpoint(here / "half").run();
  CHECK(learn().resume(here / "half").run().model_hash == whole.model_hash);
  CHECK(key_of_refusal(learn().resume(here / "none")) == "--resume");
  CHECK(key_of_refusal(learn().checkpoint(here / "state", 1, here / "none")) == "checkpoint.key");
  CHECK(key_of_refusal(learn().checkpoint(here / "no" / "state")) == "checkpoint.path");
}

TEST_CASE("training: a checkpoint holds the rule that the program has set") {
  const support::scratch_folder folder;
  const auto changed = [](training run) {
    const aggregation_options next{
        .before = {before::clipping},
        .norm_max = 0.07,
        .rule = rule::centered_clipping{.radius = 0.01, .iterations = 2}};
    return run
        .on_round([next, control = run.control()](const round_report& round) {
          if (round.round == 1) CHECK(control->change(next, 5).value() == 5);
        })
        .run();
  };
  const auto whole = changed(learn().max_rounds(8));
  changed(learn().max_rounds(6).checkpoint(folder.path() / "state"));
  CHECK(learn().max_rounds(8).resume(folder.path() / "state").run().model_hash == whole.model_hash);
  CHECK(learn().max_rounds(8).run().model_hash != whole.model_hash);
}

TEST_CASE("training: a run goes on to the bit beside what rules and reputations remember") {
  const support::scratch_folder folder;
  const auto& here = folder.path();
  aggregation_options clipping;
  clipping.rule = rule::centered_clipping{.radius = 0.5};
  aggregation_options gold;
  gold.rule = rule::foolsgold{};
  aggregation_options book;
  book.rule = rule::trimmed_mean{.byzantine_max = 1};
  book.reputation.enabled = true;
  book.detect = detector::distance;
  const std::vector<topology::options> graphs = {topology::mesh{}, topology::star{},
                                                 topology::hierarchical{}};
  for (const auto& how : {clipping, gold, book}) {
    for (const auto& graph : graphs) {
      CAPTURE(how.rule.index());
      CAPTURE(graph.index());
      const auto swarm = swarm_builder().nodes(9).topology(graph).aggregation(how).adversaries(
          1, attack::sign_flip{});
      const auto whole = learn(swarm).max_rounds(8).run();
      learn(swarm).max_rounds(5).checkpoint(here / "half").run();
      const auto rest = learn(swarm).max_rounds(8).resume(here / "half").run();
      CHECK(rest.model_hash == whole.model_hash);
      CHECK(rest.per_round.back().refused == whole.per_round.back().refused);
    }
  }
}

TEST_CASE("training: checkpoints and reputations that the options name are written") {
  const support::scratch_folder folder;
  const auto& here = folder.path();
  swarm_options o;
  o.nodes = 4;
  o.topology = topology::ring{};
  o.checkpoint = {1, here / "state", {}};
  learn(swarm_builder(o)).run();
  CHECK(fs::exists(here / "state"));
  o.checkpoint = {};
  o.aggregation.reputation = {.enabled = true, .path = here / "book"};
  learn(swarm_builder(o)).run();
  CHECK(fs::exists(here / "book"));
  learn(swarm_builder(o)).run();  // reads it
}

TEST_CASE("training: a report has the model, which later runs begin with and programs ask") {
  const support::scratch_folder folder;
  const auto& here = folder.path();
  const auto first = learn().max_rounds(20).report(here / "out").run();
  for (const auto* name : {"report.html", "run.json", "swarm.yaml", "model.safetensors"}) {
    CAPTURE(name);
    CHECK(fs::exists(here / "out" / name));
  }
  const auto next = learn().max_rounds(1).start_from(here / "out").run();
  CHECK(next.loss < learn().max_rounds(1).run().loss);
  auto other = four().build().train(model::mlp{{64, 3, 10}}, strategy::sgd{}, digits);
  CHECK(key_of_refusal(other.start_from(here / "out")) == "--start-from");

  const saved_model saved(here / "out");
  CHECK(saved.inputs() == 64);
  const auto said = saved.predict(std::vector<float>(128));
  CHECK(said.answers.size() == 2);
  CHECK(said.classes.size() == 10);
  CHECK(said.answers[0] == said.answers[1]);
  CHECK_THROWS_AS(static_cast<void>(saved.predict(std::vector<float>(65))), std::invalid_argument);
}

TEST_CASE("training: metrics say where they are, and a place that cannot be is refused") {
  std::vector<run_news> told;
  learn().metrics("127.0.0.1:0").on_news([&](const run_news& n) { told.push_back(n); }).run();
  REQUIRE(told.size() == 1);
  CHECK(told[0].text.starts_with("metrics on port "));
  CHECK(key_of_refusal(learn().metrics("nowhere")) == "--metrics");
}

TEST_CASE("training: a host is one that the swarm has, and shows its key") {
  hosts_options two;
  two.list = {{.name = "ant", .address = "127.0.0.1:1", .nodes = 2},
              {.name = "bee", .address = "127.0.0.1:2", .nodes = 2}};
  CHECK(key_of_refusal(learn().as_host("ant", {.key = "none"})) == "hosts.list");
  CHECK(key_of_refusal(learn(four().hosts(two)).as_host("wasp", {.key = "none"})) == "--as");
  CHECK(key_of_refusal(learn(four().hosts(two)).as_host("ant", {.key = "none"})) == "--key");
}

TEST_CASE("training: a report that cannot be written leaves the result") {
  const support::scratch_folder folder;
  const auto& here = folder.path();
  const auto lose = [&](const round_report&) {
    fs::rename(here / "out", here / "gone");
    fs::create_symlink("/dev/null", here / "out");
  };
  try {
    learn().report(here / "out").on_round(lose).max_rounds(1).run();
    FAIL("nothing was thrown");
  } catch (const unwritten& e) {
    CHECK(e.result().rounds == 1);
  }
}

TEST_CASE("training: the library refuses what a swarm file refuses") {
  constexpr auto nan = std::numeric_limits<double>::quiet_NaN();
  const std::vector<std::pair<std::string, std::function<void(swarm_options&)>>> rows = {
      {"swarm.name", [](auto& o) { o.name = std::string(65, 'x'); }},
      {"rounds.max", [](auto& o) { o.rounds.max = 0; }},
      {"rounds.quorum", [](auto& o) { o.rounds.quorum = 0; }},
      {"rounds.quorum", [](auto& o) { o.rounds.quorum = nan; }},
      {"rounds.sample", [](auto& o) { o.rounds.sample = -1; }},
      {"rounds.until_loss_below", [](auto& o) { o.rounds.until_loss_below = nan; }},
      {"faults.absent", [](auto& o) { o.faults.absent = 2; }},
      {"links.emulate.loss", [](auto& o) { o.emulate.loss = 1.01; }},
      {"links.emulate.reorder", [](auto& o) { o.emulate.reorder = nan; }},
      {"aggregation.threads", [](auto& o) { o.aggregation.threads = 0; }},
      {"aggregation.reputation.parole", [](auto& o) { o.aggregation.reputation.parole = 0; }},
      {"aggregation.reputation.forgetting",
       [](auto& o) { o.aggregation.reputation.forgetting = nan; }},
      {"aggregation.reputation.quarantine_below",
       [](auto& o) { o.aggregation.reputation.quarantine_below = 0.6; }}};
  for (const auto& [key, spoil] : rows) {
    swarm_options o;
    spoil(o);
    CHECK(key_of_refusal(training(o, {}, {})) == key);
    CHECK_THROWS_AS(static_cast<void>(swarm_builder(o).build()), invalid_swarm);
  }
  const auto with = [](strategy::sgd how) {
    return four().build().train(model::softmax{}, how, digits);
  };
  CHECK(key_of_refusal(with({.learning_rate = -1})) == "strategy.learning_rate");
  CHECK(key_of_refusal(with({.momentum = static_cast<float>(nan)})) == "strategy.momentum");
  CHECK(key_of_refusal(with({.work = {.batch = 0}})) == "strategy.batch");
}

namespace {

/// Writes the table anew. With `default_set::stored`, reader 2 reads it.
training on_table(const fs::path& folder, default_set set, const char* header,
                  const char* second_class) {
  std::ofstream table(folder / "table.csv");
  table << header << '\n';
  for (int i = 0; i < 40; ++i)
    table << i % 7 << ".5," << i % 5 << ".25," << (i % 2 == 0 ? "ash" : second_class) << '\n';
  const auto file = deploy::read_swarm_text(
      "swarm: {nodes: 4}\ntopology: {kind: ring}\nrounds: {max: 4}\nmodel: {kind: softmax}\n"
      "strategy: {kind: sgd}\ndata: {kind: csv, path: table.csv}\n",
      "swarm.yaml", folder, {}, set);
  return training(file.value().options, {}, {}).virtual_time();
}

}  // namespace

TEST_CASE("training: a table resumes by the schema of its checkpoint, which needs its columns") {
  const support::scratch_folder folder;
  const auto half = folder.path() / "half";
  const auto on = [&](const char* header) {
    return on_table(folder.path(), default_set::current, header, "oak");
  };
  const auto whole = on("age,size,kind").run();
  on("age,size,kind").max_rounds(2).checkpoint(half).run();
  CHECK(on("age,size,kind").resume(half).run().model_hash == whole.model_hash);
  CHECK_THROWS_WITH(on("age,height,kind").resume(half).run(),
                    doctest::Contains("expected one column named 'size'"));
}

TEST_CASE("training: a stored run of reader 2 resumes, but not with other columns or classes") {
  const support::scratch_folder folder;
  const auto half = folder.path() / "half";
  const auto stored = [&] {
    return on_table(folder.path(), default_set::stored, "age,size,kind", "oak");
  };
  const auto resumed = [&](const char* header, const char* second_class) {
    return on_table(folder.path(), default_set::current, header, second_class).resume(half).run();
  };
  const auto whole = stored().run();
  stored().max_rounds(2).checkpoint(half).run();
  CHECK(resumed("age,size,kind", "oak").model_hash == whole.model_hash);
  CHECK_THROWS_WITH(
      resumed("size,age,kind", "oak"),
      doctest::Contains(R"(input 1 is "age" in the checkpoint and "size" in the data)"));
  CHECK_THROWS_WITH(
      resumed("age,size,kind", "elm"),
      doctest::Contains(R"(class 2 is "oak" in the checkpoint and "elm" in the data)"));
}

TEST_CASE("training: a tree on threads counts each round's evaluations as on virtual time") {
  for (const auto& tree :
       {four().topology(topology::star{}), four().topology(topology::hierarchical{2, 2})}) {
    const auto search = [&tree] {
      auto islands = tree.build().options();
      islands.search.shared = false;
      return swarm_builder(islands)
          .build()
          .minimise(objective::function{"rastrigin", 2}, strategy::pso{})
          .max_rounds(300);
    };
    const auto exact = search().virtual_time().run().per_round;
    const auto threaded = search().threads(2).run().per_round;
    REQUIRE(threaded.size() == 300);
    for (std::size_t i = 0; i < threaded.size(); ++i) {
      CHECK(threaded[i].evaluations == exact.at(i).evaluations);
      CHECK(threaded[i].bytes > 0);
    }
  }
}

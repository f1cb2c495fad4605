#include "deploy/library/state/unfinished_run.hpp"

#include <doctest/doctest.h>

#include <format>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/finished_run.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

/// A table, and a swarm file that leaves the model's training to the defaults.
struct table_swarm {
  table_swarm() {
    std::string rows = "age,dose,died\n";
    for (int i = 0; i < 240; ++i)
      rows +=
          std::format("{},{},{}\n", 30 + i * 7 % 50, i * 13 % 97, i * 7 % 50 > 30 ? "yes" : "no");
    folder.write("t.csv", rows);
  }

  [[nodiscard]] static std::string text(int rounds) {
    return std::format(
        "swarm.nodes: 3\ndata: {{kind: csv, path: t.csv}}\nmodel.layers: [auto, 4, auto]\n"
        "strategy.schedule: constant\nrounds.max: {}\n"
        "checkpoint: {{path: checkpoint, every: 2}}\n",
        rounds);
  }

  [[nodiscard]] swarm_options options(default_set set, int rounds) const {
    auto file = deploy::read_swarm_text(text(rounds), "swarm.yaml", folder.path(), {}, set);
    REQUIRE_MESSAGE(file, deploy::to_string(file.error()));
    return file->options;
  }

  [[nodiscard]] training train(default_set set, int rounds) const {
    return swarm_builder(options(set, rounds)).build().train().virtual_time();
  }

  support::scratch_folder folder;
  std::filesystem::path checkpoint = folder.path() / "checkpoint";
  std::string report = (folder.path() / "run").string();
};

}  // namespace

TEST_CASE("unfinished run: it keeps the defaults that it began with, through every resume") {
  for (const auto set : {default_set::stored, default_set::edition_2, default_set::current}) {
    CAPTURE(static_cast<int>(set));
    const table_swarm swarm;
    const auto whole = table_swarm().train(set, 6).run();
    (void)swarm.train(set, 2).run();
    (void)swarm.train(default_set::current, 4).resume(swarm.checkpoint).run();
    const auto resumed =
        swarm.train(default_set::current, 6).resume(swarm.checkpoint).report(swarm.report).run();
    CHECK(resumed.per_round.front().round == 5);
    CHECK(resumed.model_hash == whole.model_hash);
    CHECK(deploy::finished_before(swarm.options(default_set::current, 6), swarm.report, {}));
    CHECK(deploy::finished_before(swarm.options(default_set::current, 6), {}, swarm.checkpoint));
    CHECK_FALSE(deploy::finished_before(swarm.options(default_set::current, 8), swarm.report, {}));
  }
}

TEST_CASE("unfinished run: a new run beside an earlier checkpoint has the current defaults") {
  const table_swarm swarm;
  (void)swarm.train(default_set::stored, 2).run();
  auto options = swarm.options(default_set::current, 2);
  const auto set_of = [&](const deploy::resume_request& request) {
    return deploy::as_begun(options, {}, request).defaults.set;
  };
  CHECK(set_of({}) == default_set::current);
  CHECK(set_of({.resume = swarm.checkpoint}) == default_set::stored);

  options.checkpoint.automatic = true;
  CHECK(set_of({}) == default_set::current);  // that run has had its last round
  options.rounds.max = 4;
  CHECK(set_of({}) == default_set::stored);

  options.seed += 1;
  CHECK(set_of({}) == default_set::current);
  CHECK(set_of({.resume = swarm.checkpoint, .restart_if_changed = true}) == default_set::current);
}

TEST_CASE("unfinished run: it continues at another rate, and keeps the decay that it began with") {
  for (const auto set : {default_set::stored, default_set::current}) {
    const auto rest_at = [set](const char* rate) {
      const table_swarm swarm;
      (void)swarm.train(set, 2).run();
      auto file =
          deploy::read_swarm_text(table_swarm::text(6) + rate, "swarm.yaml", swarm.folder.path());
      REQUIRE(file);
      auto rest = swarm_builder(file->options).build().train().resume(swarm.checkpoint);
      const auto result = rest.virtual_time().run();
      CHECK(result.per_round.front().round == 3);
      return result.model_hash;
    };
    CHECK(rest_at("strategy.learning_rate: 0.001") != rest_at(""));
    if (set == default_set::current) CHECK(rest_at("strategy.learning_rate: 0.005") == rest_at(""));
  }
}

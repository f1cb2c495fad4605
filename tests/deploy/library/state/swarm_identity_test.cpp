#include "deploy/library/state/swarm_identity.hpp"

#include <doctest/doctest.h>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"
#include "tests/support/places.hpp"

using namespace starling;
using deploy::first_swarm_identity;
using deploy::swarm_identity;

namespace {

swarm_options options_of(const std::string& text, const std::string& folder = "/home/ant") {
  const auto file = deploy::read_swarm_text(text, "test", folder);
  REQUIRE_MESSAGE(file, to_string(file.error()));
  return file->options;
}

}  // namespace

TEST_CASE("a swarm is the same however long it runs and wherever it writes, and no other") {
  swarm_options o;
  const auto now = swarm_identity(o);
  const auto first = first_swarm_identity(o);
  o.rounds.max = 5000;
  o.checkpoint = {10, "/somewhere"};
  o.evaluation.every = 7;
  CHECK(swarm_identity(o) == now);
  CHECK(first_swarm_identity(o) == first);
  o.seed = 8;
  CHECK(swarm_identity(o) != now);
  CHECK(first_swarm_identity(o) != first);
}

TEST_CASE("a swarm whose folder has moved is the same, one with another table is not") {
  const std::string table = "data: {kind: csv, path: leaves.csv, label: kind}\n";
  const auto here = swarm_identity(options_of(table));
  CHECK(swarm_identity(options_of(table, "/media/a stick's \"folder\"")) == here);
  CHECK(swarm_identity(options_of("data: {kind: csv, path: trees.csv, label: kind}\n")) != here);
}

TEST_CASE("each kind of a section makes another swarm, also with all else at its default") {
  CHECK(swarm_identity(options_of("topology: {kind: ring}")) !=
        swarm_identity(options_of("topology: {kind: mesh}")));
  CHECK(swarm_identity(options_of("strategy: {kind: adam}")) !=
        swarm_identity(options_of("strategy: {kind: sgd}")));
  CHECK(swarm_identity(options_of("strategy: {kind: sgd}")) == swarm_identity(swarm_options{}));
}

TEST_CASE("checkpoints that release 0.1.0 wrote are still of their swarms") {
  const auto folder = support::source_folder() / "tests/deploy/library/state/samples";
  for (const std::string name : {"particles", "learners"}) {
    CAPTURE(name);
    const auto file = deploy::read_swarm_file(folder / (name + ".yaml"));
    REQUIRE_MESSAGE(file, to_string(file.error()));
    const auto store = deploy::checkpoint_store::of(file->options);
    REQUIRE_MESSAGE(store, store.error());
    const auto read = store->read(folder / (name + ".checkpoint"));
    REQUIRE_MESSAGE(read, read.error());
    CHECK(read->round.value == 3);
    CHECK(read->states.size() == file->options.nodes);
  }
}

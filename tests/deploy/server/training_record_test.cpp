#include "deploy/server/training_record.hpp"

#include <doctest/doctest.h>

#include "deploy/config/swarm_file.hpp"
#include "tests/support/scratch_folder.hpp"

using starling::deploy::configuration_hash;
using starling::deploy::training_record;

TEST_CASE("a training's record is read back for the same configuration alone") {
  const support::scratch_folder folder;
  const auto one = configuration_hash({});
  const training_record record{one, {{"rounds.max", 7}}, {{"rule", "median"}}, true};
  REQUIRE(record.write(folder.path()).empty());
  const auto same = training_record::read(folder.path(), {});
  CHECK(same.set.dump() == record.set.dump());
  CHECK(same.rule.dump() == record.rule.dump());
  CHECK(same.finished);
  starling::swarm_options other;
  other.nodes = 3;
  CHECK_FALSE(training_record::read(folder.path(), other).finished);
  for (const std::string& damaged :
       {std::string(), std::string("[]"), R"({"configuration": ")" + one + R"(", "set": 3})"}) {
    folder.write("training.json", damaged);
    const auto fresh = training_record::read(folder.path(), {});
    CHECK(fresh.set.empty());
    CHECK_FALSE(fresh.finished);
  }
}

TEST_CASE("training record: a training that release 0.5.0 has finished stays finished") {
  const support::scratch_folder folder;
  const auto read = [](starling::default_set set) {
    return starling::deploy::read_swarm_text("data: {kind: csv, path: t.csv}", "", "/", {}, set)
        ->options;
  };
  const auto now = read(starling::default_set::current);
  const auto then = configuration_hash(read(starling::default_set::stored));
  REQUIRE(then != configuration_hash(now));
  REQUIRE(training_record{.configuration = then, .finished = true}.write(folder.path()).empty());
  CHECK(training_record::read(folder.path(), now).finished);
}

TEST_CASE("training record: the default swarm has the hash that release 45f705ae stored") {
  CHECK(starling::deploy::configuration_hash({}) ==
        "a4d6233523d1404cc0db8a7b2501865bbecfa9e34763a6dd53277f0c8483fc9e");
}

#include "deploy/server/training_record.hpp"

#include <doctest/doctest.h>

#include "tests/support/scratch_folder.hpp"

TEST_CASE("a training's record is read back for the same configuration alone") {
  using starling::deploy::training_record;
  const support::scratch_folder folder;
  const training_record record{"one", {{"rounds.max", 7}}, {{"rule", "median"}}, true};
  REQUIRE(record.write(folder.path()).empty());
  const auto same = training_record::read(folder.path(), "one");
  CHECK(same.set.dump() == record.set.dump());
  CHECK(same.rule.dump() == record.rule.dump());
  CHECK(same.finished);
  CHECK_FALSE(training_record::read(folder.path(), "other").finished);
  for (const char* damaged : {"", "[]", R"({"configuration": "one", "set": 3})"}) {
    folder.write("training.json", damaged);
    const auto fresh = training_record::read(folder.path(), "one");
    CHECK(fresh.set.empty());
    CHECK_FALSE(fresh.finished);
  }
}

TEST_CASE("training record: the default swarm has the hash that release 45f705ae stored") {
  CHECK(starling::deploy::configuration_hash({}) ==
        "a4d6233523d1404cc0db8a7b2501865bbecfa9e34763a6dd53277f0c8483fc9e");
}

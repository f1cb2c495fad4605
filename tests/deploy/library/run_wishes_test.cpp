#include "deploy/library/run_wishes.hpp"

#include <doctest/doctest.h>

#include "deploy/library/starling.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/run_recorder_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

TEST_CASE("a signing key is rejected where it would sign nothing") {
  deploy::run_wishes wishes;
  wishes.signing_key = "own.key";
  CHECK_THROWS_AS(deploy::recorder_options_of(wishes), invalid_swarm);
  wishes.report = "out";
  wishes.host.emplace();
  CHECK_THROWS_AS(deploy::recorder_options_of(wishes), invalid_swarm);
  wishes.signing_key.reset();
  CHECK(deploy::recorder_options_of(wishes).directory == "out");
}

TEST_CASE("a program's report is signed with its key, and its own model file with it") {
  const support::scratch_folder folder;
  const auto seeds = deploy::fresh_seeds();
  REQUIRE(deploy::write_key_files(folder.path() / "own.key", seeds, false) == "");
  const auto result =
      swarm_builder()
          .nodes(2)
          .build()
          .train(model::softmax{}, strategy::sgd{}, dataset::digits{.samples = 200, .side = 8})
          .max_rounds(2)
          .report(folder.path() / "run")
          .signing_key(folder.path() / "own.key")
          .model_file([](const run_result& done) { return done.model_hash; })
          .run();
  CHECK(folder.text("run/model.safetensors") == result.model_hash);
  const messages::identity own(seeds.signing, seeds.agreement);
  const auto found = verify_run(folder.path() / "run", {messages::to_hex(own.id().bytes())});
  CHECK(found.intact());
  CHECK(found.signer_trusted);
}

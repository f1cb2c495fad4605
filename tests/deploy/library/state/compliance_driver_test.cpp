#include "deploy/library/state/compliance_driver.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/audit/decryption_driver.hpp"
#include "deploy/library/starling.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/verify_run.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
namespace fs = std::filesystem;

namespace {

using state = actors::expiry_outcome::state;
using names = std::vector<std::string>;

messages::wall_time in_days(int days) {
  return std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now()) +
         std::chrono::days(days);
}

struct regulated : support::scratch_folder {
  regulated() { REQUIRE(deploy::write_file_key(key, deploy::fresh_file_key(), false).empty()); }

  [[nodiscard]] training learn(const compliance_options& asked, std::uint64_t rounds = 2) const {
    return swarm_builder()
        .name("canary")
        .nodes(2)
        .topology(topology::mesh{})
        .compliance(asked)
        .build()
        .train(model::softmax{}, strategy::sgd{}, dataset::digits{.samples = 100, .side = 8})
        .max_rounds(rounds)
        .virtual_time()
        .report(run);
  }
  [[nodiscard]] run_status status_on(int day) const {
    return verify_run(run, {.now = in_days(day)}).status;
  }
  [[nodiscard]] names files() const {
    names all;
    for (const auto& one : fs::directory_iterator(run)) all.push_back(one.path().filename());
    std::ranges::sort(all);
    return all;
  }

  fs::path key = path() / "files.key";
  fs::path run = path() / "run";
};

}  // namespace

TEST_CASE("compliance: the settings change no result, and a run resumes under them") {
  const regulated here;
  const auto plain = here.learn({}, 4).report(here.path() / "plain").run();
  const compliance_options all{true, here.key, {}, true, 30};
  here.learn(all).checkpoint(here.run / "state").run();
  CHECK(here.learn(all, 4).resume(here.run / "state").run().model_hash == plain.model_hash);
  CHECK(verify_run(here.run, {.key = read_run_key(here.key)}).intact());
  for (const auto& name : here.files()) {
    CHECK_MESSAGE(here.text("run/" + name).find("canary") == std::string::npos, name);
  }
  const auto done =
      actors::decrypt_directory(here.run, here.path() / "out", *read_run_key(here.key));
  CHECK(done.problems.empty());
  CHECK(here.text("out/model.safetensors") == here.text("plain/model.safetensors"));
}

TEST_CASE("compliance: a setting that could not take effect is rejected") {
  const regulated here;
  const auto blamed = [](const swarm_options& options, bool has_report) -> std::string {
    try {
      deploy::checked_key_of(options, has_report);
    } catch (const invalid_swarm& e) {
      return e.key();
    }
    return "";
  };
  const auto with = [](const compliance_options& asked) {
    swarm_options options;
    options.compliance = asked;
    return options;
  };
  CHECK(blamed(with({.encrypt = true}), true) == "compliance.encrypt");
  CHECK(blamed(with({.key = here.key}), true) == "compliance.key");
  CHECK(blamed(with({true, here.key, here.key}), true) == "compliance.key");
  CHECK(blamed(with({true, {}, here.run}), true) == "compliance.passphrase");
  CHECK(blamed(with({.log_access = true}), false) == "compliance.log_access");
  CHECK(blamed(with({.retention_days = 1}), false) == "compliance.retention_days");
  auto options = with({true, here.key});
  CHECK(blamed(options, false).empty());
  options.aggregation.reputation.path = "books";
  CHECK(blamed(options, false) == "aggregation.reputation.path");
}

TEST_CASE("compliance: only outputs inside the report directory expire, and others are named") {
  swarm_options options;
  options.compliance.retention_days = 7;
  options.checkpoint = {1, "run/../state"};
  const auto plan = deploy::plan_compliance(options, {"run/", "run/seen/", "./run/out", "run2/a"});
  CHECK(plan.retention == actors::retention_policy{7, {"out"}, "seen/"});
  REQUIRE(plan.warnings.size() == 2);
  CHECK(plan.warnings[0].find("checkpoint.path run/../state") != std::string::npos);
  CHECK(plan.remarks.at(0).find("`starling expire run/`") != std::string::npos);
}

TEST_CASE("compliance: a run expires on its date, and keeps what it has not named") {
  const regulated here;
  fs::create_directory(here.run);
  here.write("run/state.ledger", "spent");
  here.learn({.retention_days = 30}).checkpoint(here.run / "state").run();
  const auto before = here.files();
  CHECK(expire_run(here.run, in_days(29)).what == state::not_due);
  const auto preview = expire_run(here.run, in_days(31), true);
  CHECK(here.files() == before);

  const auto done = expire_run(here.run, in_days(31));
  CHECK(done.deleted == preview.deleted);
  CHECK(done.kept == names{"state.ledger"});
  CHECK(here.files() ==
        names{"audit-log.expired.json", "manifest.dsse.json", "state.ledger", "tree-heads.json"});
  CHECK(expire_run(here.run, in_days(32)).what == state::expired_before);
  CHECK(here.status_on(31) == run_status::expired);
  CHECK(here.status_on(29) == run_status::altered);
  CHECK(verify_run(here.run, {.signer = std::string(64, '0'), .now = in_days(31)}).status ==
        run_status::untrusted);

  const auto record = here.text("run/audit-log.expired.json");
  auto forged = record;
  auto& digit = forged[forged.find(R"("leaves": ")") + 12];
  digit = digit == 'A' ? 'B' : 'A';
  here.write("run/audit-log.expired.json", forged);
  CHECK(here.status_on(31) == run_status::altered);
  here.write("run/audit-log.expired.json", record);
  fs::remove(here.run / "state.ledger");
  CHECK(here.status_on(31) == run_status::altered);

  here.learn({}).run();
  CHECK(verify_run(here.run).intact());
}

TEST_CASE("compliance: expiry spares changed files and links, and takes a redrawn page") {
  const regulated here;
  here.learn({.retention_days = 1}).run();
  const auto input = deploy::read_run_directory(here.run);
  REQUIRE(deploy::write_report_page(here.run, *input, std::vector{*input}));
  SUBCASE("a page with a comparison") {
    CHECK(expire_run(here.run, in_days(2)).problems.empty());
    CHECK(here.files().size() == 3);
  }
  SUBCASE("files that are not the run's") {
    here.write("run/rounds.csv", "mine");
    fs::rename(here.run / "swarm.yaml", here.path() / "outside");
    fs::create_symlink(here.path() / "outside", here.run / "swarm.yaml");
    CHECK(expire_run(here.run, in_days(2)).problems.size() == 2);
    CHECK(here.text("run/rounds.csv") == "mine");
    CHECK(fs::exists(here.run / "swarm.yaml"));
    CHECK(!fs::exists(here.run / "run.json"));
  }
  SUBCASE("a log whose retention was edited") {
    auto log = here.text("run/audit-log.jsonl");
    here.write("run/audit-log.jsonl", log.replace(log.rfind(R"("days":1)"), 8, R"("days":2)"));
    CHECK(expire_run(here.run, in_days(3)).what == state::failed);
    CHECK(fs::exists(here.run / "run.json"));
  }
}

TEST_CASE("compliance: the last process of a resumed run decides its retention") {
  const regulated here;
  here.learn({.retention_days = 1}).checkpoint(here.run / "state").run();
  here.learn({}, 4).resume(here.run / "state").run();
  CHECK(expire_run(here.run, in_days(2)).what == state::no_retention);
}

TEST_CASE("compliance: a run that is going does not expire, and one that has crashed does") {
  const regulated here;
  fs::create_directories(here.run / "seen");
  actors::audit_log log({actors::one_time_signer(), here.run});
  log.append(actors::start_record({"canary"}));
  log.append(actors::retention_record({1, {"state", "../files.key"}, "seen/"}));
  log.flush();
  for (const char* name : {"state", "state.part-1", "seen/node-1.evidence", "seen/mine"}) {
    here.write(std::string("run/") + name, "content");
  }
  CHECK(expire_run(here.run, in_days(2)).what == state::running);
  CHECK(log.close().empty());
  const auto done = expire_run(here.run, in_days(2));
  CHECK(done.deleted == names{"seen/node-1.evidence", "state", "state.part-1", "audit-log.jsonl"});
  CHECK(done.kept == names{"seen/mine"});
  CHECK(fs::exists(here.key));
  CHECK(here.status_on(2) == run_status::unfinished);
}

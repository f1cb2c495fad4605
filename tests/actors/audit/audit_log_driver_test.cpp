#include "actors/audit/audit_log_driver.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "actors/audit/verification_driver.hpp"
#include "tests/actors/audit/audit_keys.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::actors;

namespace {

struct logged_folder : support::scratch_folder {
  std::vector<std::string> problems;
  directory_signer signer{audit_keys::key(1)};

  /// One process that appends `records` and, unless it crashes, a result and a manifest.
  void run(std::size_t records, bool resumes, bool crashes) {
    audit_log log({signer, path(), {}, resumes, [this](auto& text) { problems.push_back(text); }});
    for (std::size_t i = 0; i < records; ++i) log.append(decision_record({}));
    log.flush();
    if (!crashes) log.finish(result_record({}, {}));
    REQUIRE(log.close() == "");
    if (!crashes) REQUIRE(write_manifest(path(), signer) == "");
  }
  [[nodiscard]] run_verification verified() const { return verify_directory(path(), {}); }
};

}  // namespace

TEST_CASE("an audit log has no limit of 100,000 records") {
  logged_folder folder;
  audit_log log({folder.signer, folder.path()});
  log.flush();
  const auto record = decision_record({});
  for (int i = 0; i < 100'001; ++i) log.append(record);
  log.finish(result_record({}, {}));
  REQUIRE(log.close() == "");
  REQUIRE(write_manifest(folder.path(), folder.signer) == "");
  const auto found = folder.verified();
  CHECK(found.intact());
  CHECK(found.records == 100'002);
}

TEST_CASE("a resumed run continues the log after its last complete record") {
  logged_folder folder;
  folder.run(3, false, true);
  const auto before = folder.text(audit_log_file);
  std::ofstream(folder.path() / audit_log_file, std::ios::app) << R"({"index":3,"ty)";
  CHECK(folder.verified().status == run_status::unfinished);
  folder.run(2, true, false);
  CHECK(folder.text(audit_log_file).starts_with(before + R"({"index":3,"type":"decision")"));
  CHECK(folder.verified().intact());
  CHECK(folder.verified().records == 6);
  CHECK(folder.problems.empty());
  folder.run(1, false, false);
  CHECK(folder.verified().records == 2);
}

TEST_CASE("a log that was changed, or is another key's, is kept aside and not continued") {
  logged_folder folder;
  folder.run(3, false, true);
  SUBCASE("changed") {
    folder.write(audit_log_file, ' ' + folder.text(audit_log_file));
  }
  SUBCASE("another key") {
    folder.signer = {audit_keys::key(2)};
  }
  const auto before = folder.text(audit_log_file);
  folder.run(1, true, false);
  REQUIRE(folder.problems.size() == 1);
  const auto& said = folder.problems[0];
  CHECK(folder.text(said.substr(said.find("audit-log.before-"))) == before);
  CHECK(folder.verified().intact());
  CHECK(folder.verified().records == 2);
}

TEST_CASE("an earlier run's directory is left alone until the new log is flushed") {
  logged_folder folder;
  folder.run(3, false, false);
  audit_log log({folder.signer, folder.path()});
  log.append(decision_record({}));
  log.finish();
  CHECK(log.close() == "");
  CHECK(folder.verified().intact());
}

TEST_CASE("two runs cannot write one log") {
  const logged_folder folder;
  audit_log first({folder.signer, folder.path()});
  first.flush();
  audit_log second({folder.signer, folder.path()});
  second.flush();
  CHECK(second.close().ends_with("audit-log.jsonl: another run is writing it"));
  CHECK(first.close() == "");
}

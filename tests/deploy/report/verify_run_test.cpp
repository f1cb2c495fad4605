#include "deploy/report/verify_run.hpp"

#include <doctest/doctest.h>

#include "actors/audit/manifest/directory_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "tests/deploy/report/sample_run.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::deploy;
using starling::run_status;
using starling::verify_run;

namespace {

struct signed_report : support::scratch_folder {
  signed_report() {
    REQUIRE(write_run_directory(path(), testing::sample_run(3)));
    write("report.html", "as an earlier release has drawn it");
    REQUIRE(starling::actors::write_manifest(path(), starling::actors::one_time_signer()) == "");
  }
};

}  // namespace

TEST_CASE_FIXTURE(signed_report, "a redrawn page verifies, and an edited one does not") {
  REQUIRE(redraw_report(path()));
  CHECK(verify_run(path()).intact());
  write("report.html", text("report.html") + ' ');
  CHECK(verify_run(path()).problems.at(0).file == "report.html");
  REQUIRE(redraw_report(path()));
  CHECK(verify_run(path()).intact());
}

TEST_CASE_FIXTURE(signed_report,
                  "a page with other runs verifies, with a note that they are unsigned") {
  const std::vector others = {testing::sample_run(5)};
  REQUIRE(write_report_page(path(), *read_run_directory(path()), others));
  const auto found = verify_run(path());
  CHECK(found.intact());
  CHECK(found.notes.size() == 1);
  write(compared_runs_file, text(compared_runs_file) + ' ');
  CHECK(verify_run(path()).status == run_status::altered);
  REQUIRE(redraw_report(path()));
  CHECK(verify_run(path()).notes.empty());
  CHECK(verify_run(path()).intact());
}

TEST_CASE_FIXTURE(signed_report, "no page is drawn from altered inputs, but beside other files") {
  write("notes.txt", "");
  CHECK(redraw_report(path()));
  write("swarm.yaml", "swarm: {name: another}\n");
  CHECK(redraw_report(path()).error().find("swarm.yaml does not verify") != std::string::npos);
  CHECK(!read_compared({path()}));
}

TEST_CASE("findings say when only integrity was checked, and when there is no manifest") {
  starling::run_verification found{run_status::intact, "ab"};
  found.cosignatures = {{"cd", 7, 1'679'315'147}};
  CHECK(to_text(found).find("Checked integrity only") != std::string::npos);
  found.signer_trusted = true;
  CHECK(to_text(found) ==
        "intact: 0 files\nsigned by ab\ncosigned by cd: 7 records, at 2023-03-20 12:25:47 UTC\n");
  const support::scratch_folder old;
  REQUIRE(write_run_directory(old.path(), testing::sample_run(1)));
  CHECK(to_text(verify_run(old.path())).starts_with("no manifest"));
}

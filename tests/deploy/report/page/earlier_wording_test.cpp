#include <doctest/doctest.h>

#include "deploy/report/verify_run.hpp"
#include "tests/support/places.hpp"
#include "tests/support/scratch_folder.hpp"

TEST_CASE("a report that release 45f705ae has redrawn verifies, unless its content is changed") {
  const support::scratch_folder folder;
  std::filesystem::copy(support::source_folder() / "tests/actors/audit/samples/redrawn1",
                        folder.path());
  CHECK(starling::verify_run(folder.path()).intact());
  auto page = folder.text("report.html");
  static_cast<void>(folder.write("report.html", page.replace(page.find("krum"), 4, "mean")));
  CHECK_FALSE(starling::verify_run(folder.path()).intact());
}

#include "deploy/library/state/unfinished_folder_driver.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <vector>

#include "tests/support/scratch_folder.hpp"

using namespace starling;
using deploy::unfinished_folder;

TEST_CASE("unfinished folder: two runs never share one, and only its own file finds it again") {
  const support::scratch_folder scratch;
  const auto runs = scratch.path() / "runs";
  {
    const auto first = unfinished_folder::claim_new(runs, "s", "/a/s.yaml");
    const auto second = unfinished_folder::claim_new(runs, "s", "/a/s.yaml");
    REQUIRE((first && second));
    CHECK((*second)->run_folder() == runs / "s-2");
    CHECK_FALSE(unfinished_folder::claim(runs / "s", "/a/s.yaml"));
    std::ofstream((*second)->checkpoint()) << "state";
  }
  CHECK_FALSE(exists(runs / "s"));  // nothing came of it
  CHECK(unfinished_folder::of_source(runs, "s", "/a/s.yaml") == std::vector{runs / "s-2"});
  CHECK(unfinished_folder::of_source(runs, "s", "/b/s.yaml").empty());
  CHECK(status(runs / "s-2/unfinished").permissions() == std::filesystem::perms::owner_all);
}

TEST_CASE("unfinished folder: the end of a run removes its state, and not that of another") {
  for (const bool has_restarted : {false, true}) {
    const support::scratch_folder scratch;
    const auto claimed = unfinished_folder::claim(scratch.path(), "s.yaml");
    REQUIRE(claimed);
    const auto file = (*claimed)->checkpoint().string();
    for (const auto* ending : {"", ".key", has_restarted ? ".previous" : ""})
      std::ofstream(file + ending) << "state";
    (*claimed)->release(true);
    CHECK(std::filesystem::exists(file));
    (*claimed)->release(false);
    CHECK_FALSE(std::filesystem::exists(file));
    CHECK(std::filesystem::exists(file + ".key") == has_restarted);
    CHECK(exists(scratch.path() / "unfinished") == has_restarted);
  }
}

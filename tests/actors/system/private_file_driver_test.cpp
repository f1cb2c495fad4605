#include "actors/system/private_file_driver.hpp"

#include <sys/stat.h>

#include <doctest/doctest.h>

#include "tests/support/scratch_folder.hpp"

TEST_CASE("a private file is created or closed to others, and keeps its content") {
  const support::scratch_folder here;
  ::chmod(here.write("old", "rows").c_str(), 0666);
  for (const char* name : {"old", "new"}) {
    starling::actors::make_private_file(here.path() / name);
    CHECK(std::filesystem::status(here.path() / name).permissions() ==
          starling::actors::private_file_mode);
  }
  CHECK(here.text("old") == "rows");
}

#include "deploy/library/state/input_fingerprints.hpp"

#include <fstream>

#include <doctest/doctest.h>

#include "deploy/library/state/key_file_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using deploy::input_fingerprints;

TEST_CASE("a host's fingerprints follow its script, its own data and its key") {
  const support::scratch_folder folder;
  const auto write = [&](const char* name, const char* text) {
    std::ofstream(folder.path() / name) << text;
    return folder.path() / name;
  };
  swarm_options options;
  options.script.file = write("train.py", "import rate");
  write("rate.py", "RATE = 1");
  options.hosts.list = {{.name = "a", .address = "", .data = write("a.csv", "1")},
                        {.name = "b", .address = "", .data = write("b.csv", "2")}};
  const deploy::process_files own{.host = "a", .key = folder.path() / "a.key"};
  REQUIRE(deploy::write_key_files(own.key, deploy::fresh_seeds(), false).empty());
  const auto first = input_fingerprints::read(fingerprint_inputs(options, own).text());
  const auto change = [&] { return fingerprint_inputs(options, own).change_since(first); };

  write("b.csv", "3");
  write("a.csv", "1");
  CHECK_FALSE(change());
  write("rate.py", "RATE = 2");
  CHECK(change() == "the script has changed");
  write("rate.py", "RATE = 1");
  write("a.csv", "7");
  CHECK(change() == "the data has changed");

  write("a.csv", "1");
  REQUIRE(deploy::write_key_files(own.key, deploy::fresh_seeds(), true).empty());
  CHECK(fingerprint_inputs(options, own).data != first.data);
  CHECK_FALSE(change());
}

TEST_CASE("version 1 of the fingerprints is read, and a run without them has not changed") {
  const auto stored = input_fingerprints::read("starling inputs 1\nkey 0a\nscript 1b\ndata 2c\n");
  CHECK(input_fingerprints{"0a", "1b", "ff"}.change_since(stored) == "the data has changed");
  CHECK_FALSE(stored.change_since(input_fingerprints::read("")));
}

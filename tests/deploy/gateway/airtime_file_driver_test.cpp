#include "deploy/gateway/airtime_file_driver.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace std::chrono_literals;

TEST_CASE("an airtime file of 0.4.0 is read, also if the clock has gone back") {
  const support::scratch_folder folder;
  const auto path = folder.path() / "key.airtime";
  std::ofstream(path) << "9000000000000000 35000000 2000000 \"east gate\"\n";
  const deploy::airtime_file file(path, [](const std::string& text) { FAIL(text); });
  const auto& turn = file.earlier().at(0);
  CHECK((turn.end == 0s && turn.gateway == 35s && turn.agent == 2s));
}

TEST_CASE("the airtime of one run delays the next") {
  const support::scratch_folder folder;
  const auto path = folder.path() / "key.airtime";
  std::ofstream(path) << "5 1 1 \"long ago\"\n9 -1 0 \"a\"\n99999999999999999999 1 1 \"a\"\n17";
  std::vector<std::string> warnings;
  const auto warn = [&](const std::string& text) { warnings.push_back(text); };
  deploy::airtime_file(path, warn).record("east gate", 35s, 2s);
  const deploy::airtime_file next(path, warn);
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].find("3 lines are damaged") != std::string::npos);
  REQUIRE(next.earlier().size() == 1);
  const auto& turn = next.earlier()[0];
  CHECK(turn.agent_name == "east gate");
  CHECK(turn.agent == 2s);
  transports::airtime_scheduler channel(0.01);
  channel.restore(turn.gateway, turn.end);
  CHECK(channel.reserve(0s, 1s, 0s) == 0s);
  CHECK(channel.reserve(1s, 1s, 0s) > 59min);
}

#include <string>

#include <doctest/doctest.h>

#include "actors/exchange/buckets/survivor_log.hpp"

using namespace starling;

TEST_CASE("survivor log: after a restart, a round is repeated only with the same members") {
  std::string file;
  actors::survivor_log first("", [&](const std::string& line) { return !(file += line).empty(); });
  CHECK(first.allows(4, 0, "0,1,2,3,"));
  actors::survivor_log second(file + "5 0 0,1");
  CHECK_FALSE(second.allows(4, 0, "0,1,2,"));
  CHECK(second.allows(4, 0, "0,1,2,3,"));
  CHECK(second.allows(5, 0, "0,1,2,"));
}

TEST_CASE("survivor log: nothing is revealed that cannot be stored") {
  CHECK_FALSE(
      actors::survivor_log("", [](const std::string&) { return false; }).allows(1, 0, "0,"));
}

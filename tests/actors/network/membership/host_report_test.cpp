#include "actors/network/membership/host_report.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;

TEST_CASE("a host report reads back, and names only hosts of the swarm, each once") {
  const host_report report{true, {0, 4}, {1}, {3}, "2 abc", true};
  CHECK(decode_host_report(encode_host_report(report), 5) == report);
  CHECK_FALSE(decode_host_report(encode_host_report(report), 4));
  CHECK_FALSE(decode_host_report(encode_host_report({.awaited = {2, 2}}), 5));
  CHECK_FALSE(decode_host_report(encode_host_report({.stored_list = std::string(101, '1')}), 5));
  CHECK_FALSE(decode_host_report({}, 5));
}

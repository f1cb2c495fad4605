#include "actors/core/task/member_figures.hpp"

#include <doctest/doctest.h>

#include <limits>

using namespace starling;
using actors::member_from_msgpack;
using actors::to_msgpack;

TEST_CASE("what hosts tell stands behind one's own, by their names") {
  held_out_figures own;
  own.members = {{"ant", 20, 18, 0}};
  const std::vector<host_options> hosts = {{"ant", ""}, {"bee", ""}, {"cat", ""}};
  const auto all =
      actors::with_hosts(own, {{1, {0xc0}}, {2, to_msgpack({"dog", 10, 5, 0.5})}}, hosts);
  REQUIRE(all->members.size() == 2);
  CHECK(all->members[0].name == "ant");
  CHECK((all->members[1].name == "cat" && all->members[1].right == 5));
  CHECK(all->members[1].rmse == 0.5);
}

TEST_CASE("what cannot be counts for nothing") {
  CHECK_FALSE(member_from_msgpack(to_msgpack({"", 20, 21, 0})));
  CHECK_FALSE(member_from_msgpack(to_msgpack({"", 20, 1, -1})));
  CHECK_FALSE(
      member_from_msgpack(to_msgpack({"", 20, 1, std::numeric_limits<double>::infinity()})));
  auto bytes = to_msgpack({"", 20, 1, 0});
  CHECK(member_from_msgpack(bytes));
  bytes.pop_back();
  CHECK_FALSE(member_from_msgpack(bytes));
  CHECK_FALSE(member_from_msgpack({}));
}

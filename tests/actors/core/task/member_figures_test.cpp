#include "actors/core/task/member_figures.hpp"

#include <doctest/doctest.h>

#include <limits>

using namespace starling;
using actors::member_from_msgpack;
using actors::to_msgpack;

TEST_CASE("what hosts tell stands behind one's own, by their names") {
  held_out_figures own;
  own.examples = 20;
  own.members = {{"ant", 20, 18, 0}};
  const std::vector<host_options> hosts = {{"ant", ""}, {"bee", ""}, {"cat", ""}};
  const auto all =
      actors::with_hosts(own, {{1, {0xc0}}, {2, to_msgpack({"dog", 10, 5, 0.5})}}, hosts);
  REQUIRE(all->members.size() == 2);
  CHECK(all->members[0].name == "ant");
  CHECK((all->members[1].name == "cat" && all->members[1].right == 5));
  CHECK(all->members[1].rmse == 0.5);
}

TEST_CASE("counts of tokens and of sequences are never pooled") {
  using enum actors::counted_unit;
  const std::vector<host_options> hosts = {{"ant", ""}, {"bee", ""}, {"cat", ""}};
  const std::map<std::size_t, std::vector<std::uint8_t>> told = {
      {1, to_msgpack({"", 10, 5}, examples)}, {2, to_msgpack({"", 160, 70}, tokens)}};
  held_out_figures own;
  own.examples = 20;
  for (const std::uint64_t counted : {20, 320}) {
    own.members = {{"ant", counted, 18}};
    const auto all = actors::with_hosts(own, told, hosts);
    REQUIRE(all->members.size() == 2);
    CHECK(all->members[1].name == (counted == 20 ? "bee" : "cat"));
    CHECK(all->members[1].right == (counted == 20 ? 5 : 70));
  }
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

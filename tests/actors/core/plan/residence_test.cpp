#include "actors/core/plan/residence.hpp"

#include <stdexcept>

#include <doctest/doctest.h>

namespace {

using namespace starling;
using actors::residence;
using messages::node_id;

const std::vector<host_options> three = {
    {"a", "127.0.0.1:1", 2, ""}, {"b", "127.0.0.1:2", 0, ""}, {"c", "127.0.0.1:3", 3, ""}};

TEST_CASE("nodes live in the order of the hosts, and aggregators with the first") {
  const residence home(three, 2, 5, 2);
  const std::vector<std::size_t> expected = {0, 0, 2, 2, 2, 0, 0};
  for (std::uint32_t i = 0; i < expected.size(); ++i) {
    CAPTURE(i);
    CHECK(home.host_of(node_id{i}) == expected[i]);
    CHECK(home.lives_here(node_id{i}) == (expected[i] == 2));
  }
  CHECK(home.nodes_of(0) == 2);
  CHECK(home.nodes_of(1) == 0);
  CHECK(home.nodes_of(2) == 3);
}

TEST_CASE("hosts whose nodes are not the swarm's, and a host that is none of them, are refused") {
  CHECK_THROWS_WITH_AS(residence(three, 0, 6, 0), "the hosts have 5 nodes, the swarm 6",
                       std::invalid_argument);
  CHECK_THROWS_WITH_AS(residence(three, 3, 5, 0), "this host is not one of the swarm's",
                       std::invalid_argument);
}

host_options host(const char* name, std::size_t nodes, host_role role) {
  return {name, "", nodes, "", "", role};
}

TEST_CASE("the root lives with the coordinator, the other aggregators in parts with aggregators") {
  const auto learns = host_role::contributor;
  const auto combines = host_role::aggregator;
  const std::vector<host_options> hosts = {host("a", 3, learns), host("b", 0, combines),
                                           host("c", 2, combines),
                                           host("d", 0, host_role::coordinator)};
  const residence home(hosts, 0, 5, 5);  // 5 to 8 below the root, 9 the root
  const std::vector<std::size_t> expected = {0, 0, 0, 2, 2, 1, 1, 2, 2, 3};
  for (std::uint32_t i = 0; i < expected.size(); ++i) {
    CAPTURE(i);
    CHECK(home.host_of(node_id{i}) == expected[i]);
  }
  const std::vector<host_options> star = {host("a", 3, learns), host("b", 1, combines)};
  CHECK(residence(star, 0, 4, 1).host_of(node_id{4}) == 1);
  const std::vector<host_options> whole = {host("a", 3, learns),
                                           host("b", 1, host_role::coordinator)};
  CHECK(residence(whole, 0, 4, 3).host_of(node_id{4}) == 1);
  CHECK(residence(whole, 0, 4, 3).host_of(node_id{6}) == 1);
}

TEST_CASE("whoever has a gateway speaks with it alone") {
  std::vector<host_options> hosts = {host("a", 1, host_role::coordinator),
                                     host("b", 0, host_role::gateway),
                                     host("c", 1, host_role::contributor)};
  hosts[2].gateway = "b";
  const bool expected[3][3] = {{false, true, false}, {true, false, true}, {false, true, false}};
  for (std::size_t i = 0; i < 3; ++i) {
    const residence home(hosts, i, 2, 3);
    for (std::size_t k = 0; k < 3; ++k) CHECK(home.speaks_with(k) == expected[i][k]);
    CHECK(home.host_of(node_id{2}) == 1);  // below the root
    CHECK(home.host_of(node_id{4}) == 0);
  }
}

TEST_CASE("roles that the topology has no place for are refused") {
  const auto refused = [](std::vector<host_options> hosts, std::size_t aggregators,
                          const char* why) {
    CHECK_THROWS_WITH_AS(residence(hosts, 0, 2, aggregators), why, std::invalid_argument);
  };
  const auto a = host("a", 1, host_role::aggregator);
  const auto b = host("b", 1, host_role::coordinator);
  const auto c = host("c", 0, host_role::coordinator);
  refused({a, host("b", 1, host_role::contributor)}, 0,
          "a: only a star or a hierarchy has aggregators, so its role is contributor or observer");
  refused({a, b, c}, 3, "c: there is a coordinator before it");
  refused({a, b}, 1, "more hosts are aggregators than the topology has, which is 1");
}

}  // namespace

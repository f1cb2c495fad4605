#include "actors/core/plan/quorum.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>

#include "actors/core/plan/swarm_options.hpp"

using namespace starling;
using actors::tie_rule;
using actors::weighted_quorum;

namespace {

actors::member_set members_of(std::uint32_t bits) {
  actors::member_set members(32);
  for (std::uint32_t i = 0; i < 32; ++i) members[i] = (bits >> i & 1U) != 0;
  return members;
}

}  // namespace

TEST_CASE("quorum: if the first member decides a tie, exactly one of two parts is a majority") {
  weighted_quorum rule{.tie = tie_rule::first_member};
  for (const std::size_t weight : {0U, 3U, 1U, 2U, 0U, 5U, 1U, 1U, 3U}) {
    rule.weights.push_back(weight);
    const std::uint32_t all = (1U << rule.weights.size()) - 1;
    for (std::uint32_t part = 0; part <= all && rule.total() > 0; ++part)
      CHECK(rule.is_met(members_of(part)) != rule.is_met(members_of(all & ~part)));
  }
}

TEST_CASE("quorum: two majorities share more weight than may be Byzantine") {
  for (std::size_t byzantine = 0; byzantine < 4; ++byzantine) {
    const weighted_quorum rule{.weights = {4, 1, 2, 1, 2}, .byzantine = byzantine};
    for (std::uint32_t a = 0; a < 32; ++a) {
      for (std::uint32_t b = 0; b < 32; ++b) {
        if (rule.is_met(members_of(a)) && rule.is_met(members_of(b)))
          CHECK(rule.weight_of(members_of(a & b)) > byzantine);
      }
    }
  }
}

TEST_CASE("quorum: a tie follows its rule, and other members do not count") {
  CHECK_FALSE(weighted_quorum::of_equals(4).is_met(members_of(0b11110011)));
  CHECK(weighted_quorum::of_equals(4, tie_rule::passes).is_met(members_of(0b1100)));
  CHECK(weighted_quorum::of_equals(4, tie_rule::first_member).is_met(members_of(0b0011)));
  CHECK_FALSE(weighted_quorum::of_equals(4, tie_rule::first_member).is_met(members_of(0b11110110)));
  CHECK_FALSE(weighted_quorum{.weights = {1, 1}, .unlisted = 2}.is_met(members_of(0b11)));
}

TEST_CASE("quorum: only a majority begins without the hosts that have other settings") {
  const auto begins = [](std::size_t hosts, double share, std::uint32_t ready,
                         std::uint32_t rejected) {
    auto rule = weighted_quorum::of_equals(hosts);
    rule.share = share;
    return rule.is_met_without(members_of(ready), members_of(rejected));
  };
  CHECK(begins(3, 1, 0b011, 0b100));
  CHECK_FALSE(begins(3, 1, 0b011, 0));
  CHECK_FALSE(begins(4, 1, 0b0011, 0b1100));
  CHECK_FALSE(begins(5, 1, 0b00111, 0b01000));
  CHECK(begins(5, 0.75, 0b00111, 0b01000));
}

TEST_CASE("quorum: hosts weigh the same, unless their nodes vote") {
  swarm_options options;
  for (const std::size_t nodes : {4U, 2U, 1U}) options.hosts.list.emplace_back().nodes = nodes;
  CHECK(actors::majority_of_hosts(options).is_met(members_of(0b110)));
  options.coordination.mode = coordination_mode::vote;
  CHECK_FALSE(actors::majority_of_hosts(options).is_met(members_of(0b110)));
  CHECK_FALSE(actors::majority_of_hosts(options).is_met(members_of(0b001)));
  CHECK(actors::majority_of_hosts(options).is_met(members_of(0b101)));
}

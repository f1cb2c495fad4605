#include "actors/core/identity/round_set.hpp"

#include <array>
#include <set>

#include <doctest/doctest.h>

#include "messages/types/random.hpp"

using starling::actors::round_set;

TEST_CASE("a round set equals a plain set of the same rounds") {
  starling::messages::random_source random(7);
  for (int trial = 0; trial < 200; ++trial) {
    std::array<round_set, 3> sets;
    std::array<std::set<std::uint64_t>, 3> plain;
    for (int step = 0; step < 18; ++step) {
      const auto which = random.below(3);
      const auto first = 1 + random.below(40);
      const auto last = first + random.below(5);
      const auto before = plain[which].size();
      for (auto round = first; round <= last; ++round) plain[which].insert(round);
      CHECK(sets[which].insert(first, last) == (plain[which].size() > before));
    }
    round_set only_first;
    round_set in_two;
    for (std::uint64_t round = 1; round < 50; ++round) {
      if (plain[0].contains(round) && !plain[1].contains(round)) only_first.insert(round, round);
      if (plain[0].count(round) + plain[1].count(round) + plain[2].count(round) >= 2)
        in_two.insert(round, round);
    }
    const std::array<round_set::weighted, 3> claims{
        {{sets.data(), 1}, {&sets[1], 1}, {&sets[2], 1}}};
    CHECK(sets[0].is_valid(50));
    CHECK(sets[0].count() == plain[0].size());
    CHECK(std::cmp_equal(sets[0].count(20),
                         std::distance(plain[0].begin(), plain[0].upper_bound(20))));
    CHECK(sets[0].without(sets[1]) == only_first);
    CHECK(round_set::backed_by(claims, 1) == in_two);
    CHECK(round_set::from_text(sets[0].to_text()) == sets[0]);
  }
}

TEST_CASE("a round set has no round 0, and is invalid beyond the last round") {
  round_set set;
  CHECK_FALSE(set.insert(0, 0));
  CHECK(set.insert(3, 9));
  CHECK_FALSE(set.is_valid(8));
  CHECK(round_set::from_text("4 2 x").empty());
}

#include "actors/federation/site/site_decisions.hpp"

#include <doctest/doctest.h>

TEST_CASE("a decision repeats or contradicts the latest one on its run") {
  using enum starling::actors::federation::decision_effect;
  starling::actors::federation::site_decisions known;
  CHECK(known.effect_of("a", false, {}) == fresh);
  known.add({{"type", "approval"}, {"index", 4}, {"run", "a"}, {"needs", {"run-a"}}}, 10);
  CHECK(known.latest.at("a").entry == 4);
  CHECK(known.effect_of("a", true, {"run-a"}) == repeats);
  CHECK(known.effect_of("a", true, {"run-a", "code-b"}) == fresh);
  CHECK(known.effect_of("a", false, {}) == contradicts);

  known.add({{"type", "denial"}, {"index", 5}, {"run", "b"}}, 20);
  known.add({{"type", "gap"}, {"index", 6}}, 30);
  CHECK(known.effect_of("a", false, {}) == fresh);
  CHECK(known.effect_of("b", false, {}) == repeats);
  CHECK(known.effect_of("b", true, {}) == contradicts);
}

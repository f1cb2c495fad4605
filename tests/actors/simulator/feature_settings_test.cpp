#include "actors/simulator/feature_settings.hpp"

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("lists of settings merge unless they give one key two values") {
  CHECK(actors::merge_settings({"a=1; b=[x=2]", "", "a=1"}) ==
        actors::feature_settings{{"a", "1"}, {"b", "[x=2]"}});
  CHECK_FALSE(actors::merge_settings({"a=1; b=2", "b=3"}));
}

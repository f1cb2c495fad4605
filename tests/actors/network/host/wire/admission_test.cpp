#include <string>

#include <doctest/doctest.h>

#include "actors/network/host/wire/admission.hpp"

using namespace starling;

TEST_CASE("admission: a difference names the key and both values") {
  const actors::setting_map own{{"privacy.epsilon", "1"}, {"model.stack", std::string(500, 'x')}};
  CHECK(actors::binding_differences(own, actors::to_lines(own)).empty());
  auto other = own;
  other.erase("privacy.epsilon");
  CHECK(actors::binding_differences(own, actors::to_lines(other)) ==
        "privacy.epsilon (1 here, the default there)");
  other = own;
  other["model.stack"].back() = 'y';
  CHECK(actors::binding_differences(own, actors::to_lines(other)).starts_with("model.stack"));
}

TEST_CASE("admission: an earlier release may differ in its strategy unless the run is private") {
  CHECK(actors::binding_sections({}, "strategy", false).empty());
  CHECK(actors::binding_sections({{"privacy.epsilon", "1"}}, "strategy", false) ==
        "strategy or privacy");
  CHECK(actors::binding_sections({}, "aggregation", true) == "--start-from, aggregation");
}

TEST_CASE("admission: only a majority begins without the hosts that have other settings") {
  CHECK(starling::actors::is_start_quorum(2, 1, 3, 1));
  CHECK_FALSE(starling::actors::is_start_quorum(2, 0, 3, 1));
  CHECK_FALSE(starling::actors::is_start_quorum(2, 2, 4, 1));
  CHECK_FALSE(starling::actors::is_start_quorum(3, 1, 5, 1));
  CHECK(starling::actors::is_start_quorum(3, 1, 5, 0.75));
}

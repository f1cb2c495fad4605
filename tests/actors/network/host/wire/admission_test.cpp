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

TEST_CASE("admission: a host says the words that release 0.5.0 asks for") {
  CHECK(actors::announced_settings({{"swarm.nodes", "3"}}) ==
        "swarm.nodes: 3\nhealing 1: yes\nprotocol 4: yes\n");
}

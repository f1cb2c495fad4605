#include <doctest/doctest.h>

#include "tests/actors/edge/gateway/test_rig.hpp"

using namespace starling;

constexpr messages::train_agent order{1, 20, 5000, 1, 1, 1024};

TEST_CASE(
    "an answer that is changed on its way is refused, and the update comes once all the same") {
  for (int changed = 1; changed < 7; ++changed) {
    test_rig rig(actors::make_native_agent(test_rig::page));
    rig.on_answer = [left = changed](std::span<std::byte> block) mutable {
      if (left-- == 0) block[5] ^= std::byte{1};
    };
    CHECK(rig.work(order).size() == 1);
    CHECK(rig.talk.counts().at("refused forged") == 1);
  }
}

TEST_CASE("an agent with another key, or without its signature, is given up and named") {
  for (const bool signs : {false, true}) {
    test_rig rig(actors::make_native_agent(test_rig::page),
                 signs ? messages::agent_credentials{test_rig::page.secret, {{1}}}
                       : messages::agent_credentials{});
    CHECK(rig.work(order).empty());
    CHECK(rig.talk.failure() ==
          (signs ? actors::agent_rejection::bad_signature : actors::agent_rejection::other_key));
  }
}

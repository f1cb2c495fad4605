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

TEST_CASE("an image that states no features is of an earlier release, and is given up") {
  actors::agent_dialogue talk(test_rig::net, {test_rig::page.secret}, {});
  messages::agent_session image(messages::agent_session::side::agent, test_rig::page.secret, {1});
  talk.want(order,
            messages::tensor(std::span<const float>(std::vector(test_rig::net.dimension(), 0.0F))));
  while (const auto request = talk.next()) {
    std::vector<std::byte> answer(messages::agent_block_bytes_max);
    if (image.is_greeting(*request)) {
      answer.resize(image.greet(answer));
      image.meet(*request);
    } else {
      const auto size = encode_for_agent(messages::agent_status{}, image.room_in(answer));
      answer.resize(image.seal(answer, size));
    }
    CHECK_FALSE(talk.hear(answer));
  }
  CHECK(talk.failure() == actors::agent_rejection::old_image);
  CHECK(talk.counts().at("refused old_image") == 3);
  CHECK_FALSE(talk.counts().contains("sessions"));
}

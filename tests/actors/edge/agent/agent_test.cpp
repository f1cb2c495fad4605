#include "actors/edge/agent/agent.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace starling::messages;

TEST_CASE("an agent refuses at the start what it has no room for, and tells only what is new") {
  starling::actors::agent_memory<6> memory{};
  starling::actors::agent member(memory);
  std::array<std::byte, 1024> in{}, out{};
  const auto ask = [&](const auto& message, auto answer) {
    REQUIRE(decode_for_agent(std::span(out).first(member.answer(
                                 std::span(in).first(encode_for_agent(message, in)), out)),
                             answer));
    return answer;
  };
  const train_agent order{1, 20, q20_one / 4, 1, 1, 6, q20_one / 10};
  CHECK(ask(order, agent_status()).problem == agent_status::not_understood);
  CHECK(ask(set_up_agent{3, 0, 2}, agent_status()).problem == agent_status::too_large);
  CHECK(ask(set_up_agent{2, 0, 2}, agent_status()).problem == agent_status::fine);
  member.observe(std::array{std::byte{2}, std::byte{1}, std::byte{1}});  // no such class
  CHECK(ask(order, update_part()).samples == 0);
  const std::array sample{std::byte{1}, std::byte{32}, std::byte{0}};
  member.observe(sample);
  const auto update = ask(order, update_part());
  CHECK(update.loss == doctest::Approx(0.693147 * q20_one).epsilon(1e-3));
  const std::vector change(update.change.begin(), update.change.end());
  CHECK(ask(order, update_part()).change.empty());
  CHECK(member.predict(sample) == 0);
  CHECK(ask(model_part{change}, agent_status()).checksum != 0);
  CHECK(member.predict(sample) == 1);
  CHECK_FALSE(ask(order, update_part()).change.empty());
}

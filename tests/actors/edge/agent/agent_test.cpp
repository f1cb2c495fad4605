#include "actors/edge/agent/agent.hpp"

#include <doctest/doctest.h>

#include <algorithm>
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
  CHECK(ask(keep_model{1}, agent_status()).problem == agent_status::not_understood);  // no room
}

TEST_CASE("an agent predicts with a kept model while it trains one of another shape") {
  starling::actors::agent_memory<9> memory{};
  starling::actors::agent member(memory);
  std::array<std::byte, 1024> in{}, out{};
  const auto ask = [&](const auto& message, auto answer) {
    REQUIRE(decode_for_agent(std::span(out).first(member.answer(
                                 std::span(in).first(encode_for_agent(message, in)), out)),
                             answer));
    return answer;
  };
  const std::array<q20, 6> old{0, 0, q20_one, 0, 0, 0};
  REQUIRE(member.load_model({2, 0, 2}, [&](std::span<std::byte> bytes) {
    std::ranges::copy(std::as_bytes(std::span(old)), bytes.begin());
    return true;
  }));
  const std::array wide{std::byte{0}, std::byte{32}, std::byte{0}};
  const std::array narrow{std::byte{1}, std::byte{32}};
  const auto can_keep = [&](std::uint32_t inputs, std::uint32_t classes) {
    const auto status = ask(set_up_agent{inputs, 0, classes}, set_up_status());
    CHECK(status.status.problem == agent_status::fine);
    return (status.features & set_up_status::can_keep) != 0;
  };
  CHECK(can_keep(1, 2));
  CHECK(ask(keep_model{1}, agent_status()).problem == agent_status::fine);
  CHECK(ask(keep_model{0}, agent_status()).problem == agent_status::not_understood);
  member.observe(narrow);
  const auto update = ask(train_agent{1, 20, q20_one / 4, 1, 1, 4}, update_part());
  const std::vector change(update.change.begin(), update.change.end());
  CHECK(ask(model_part{change}, agent_status()).checksum != 0);
  CHECK(std::ranges::equal(member.whole_model(), old));
  CHECK(member.predict(wide) == 1);

  SUBCASE("the run succeeds") {
    CHECK(ask(keep_model{0}, agent_status()).problem == agent_status::fine);
    CHECK_FALSE(member.predict(wide));
    CHECK(member.predict(narrow) == 1);
  }
  SUBCASE("the next run needs all memory") {
    CHECK_FALSE(can_keep(2, 3));
    CHECK(std::ranges::equal(member.whole_model(), old));
  }
}

#include <doctest/doctest.h>

#include "deploy/gateway/emulator_driver.hpp"
#include "tests/actors/edge/gateway/test_rig.hpp"
#include "tests/support/places.hpp"

using namespace starling;

namespace {

test_rig on_board(const char* board) {
  return test_rig(deploy::emulate_board(
      deploy::find_image(support::source_folder() / "build/firmware", board, "embedded_min", ""),
      test_rig::page));
}

test_rig on_host() {
  return test_rig(actors::make_native_agent(test_rig::page));
}

}  // namespace

TEST_CASE("each board's update is the host's: to the bit in fixed point, to 1e-5 in float32") {
  for (const char* board : {"mps2-an500", "mps2-an386", "mps2-an385", "stm32f405", "rv32imc"}) {
    for (std::uint32_t coding = 0; coding < 3; ++coding) {
      const messages::train_agent fixed{1, 200, 5000, 1, coding, 1024};
      CHECK(on_board(board).work(fixed).at(0) == on_host().work(fixed).at(0));
    }
    const messages::train_agent reals{1, 20, 1000, 0, 2, 2410};
    const auto there = on_board(board).work(reals).at(0), here = on_host().work(reals).at(0);
    REQUIRE(std::ranges::max(here) > 1000);
    for (std::size_t i = 0; i < here.size(); ++i)
      REQUIRE(std::abs(messages::from_q20(there.at(i) - here[i])) <= 1e-5);
  }
}

TEST_CASE("at whichever step the emulator is killed, the same whole update comes once") {
  const messages::train_agent order{1, 20, 5000, 1, 0, 1024};  // two parts down, two up
  auto calm = on_host();
  const auto expected = calm.work(order);
  REQUIRE(expected.size() == 1);
  REQUIRE(calm.steps > 40);
  for (int step = 0; step < calm.steps; ++step) {
    CAPTURE(step);
    CHECK(on_board("mps2-an386").work(order, step) == expected);
  }
}

#include "actors/split/spilled_parameters_driver.hpp"

#include <doctest/doctest.h>

#include <array>
#include <cmath>

using namespace starling;

TEST_CASE("spilled parameters: a version stays while a pass or the result may need it") {
  const auto spilled = actors::spilled_parameters::open();
  REQUIRE(spilled);
  const auto add = [&](float value) {
    return spilled->add(2, [value](std::size_t piece) {
      const std::array numbers{value, value + static_cast<float>(piece)};
      return messages::tensor(std::span<const float>(numbers));
    });
  };
  const auto last_two = [&](const messages::tensor& handle) {
    std::array<float, 2> values{};
    spilled->read(handle, 2, values);
    return values;
  };
  const auto evaluated = add(10);
  spilled->begin_pass(evaluated, {1}, true);
  auto latest = evaluated;
  for (std::uint64_t round = 2; round < 9; ++round) {
    spilled->begin_pass(latest, {round}, false);
    latest = add(static_cast<float>(round));
  }
  CHECK(spilled->versions() == 3);
  CHECK(last_two(evaluated) == std::array{10.0F, 11.0F});

  spilled->begin_pass(latest, {9}, false);
  CHECK(!add(NAN).all_finite());
  spilled->forget_before({2});
  CHECK(spilled->versions() == 1);
  CHECK(last_two(latest) == std::array{8.0F, 9.0F});
}

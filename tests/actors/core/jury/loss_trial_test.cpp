#include "actors/core/jury/loss_trial.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace starling;

TEST_CASE("the updates that do worst are left out, and a loss that is no number is the worst") {
  const auto dropped = [](const loss_options& how) {
    std::vector<messages::contribution> heard;
    for (const float x : {2.0F, -1.0F, 40.0F, -9.0F}) {
      heard.push_back(
          {{static_cast<std::uint32_t>(heard.size())}, messages::tensor(std::vector{x}), {1}});
    }
    const auto loss = [](const messages::tensor& w) {
      return optimizers::evaluation{-std::log(1.0 + w.values()[0])};
    };
    std::vector<std::uint32_t> who;
    for (const auto& one : actors::drop_by_loss(heard, messages::tensor(1), loss, how))
      who.push_back(one.peer.value);
    CHECK(heard.size() + who.size() == 4);
    return who;
  };
  CHECK(dropped({.drop = 2}) == std::vector<std::uint32_t>{3, 1});
  CHECK(dropped({.drop = 2, .penalty = 0.1}) == std::vector<std::uint32_t>{3, 2});
  CHECK(dropped({.drop = 9}) == std::vector<std::uint32_t>{3, 1, 0});
}

TEST_CASE("updates that are bad alone and good together stay where the mean of the rest is tried") {
  std::vector<messages::contribution> heard;
  for (const float x : {5.0F, -5.0F, 2.0F, 1e30F, 1e31F}) {
    heard.push_back(
        {{static_cast<std::uint32_t>(heard.size())}, messages::tensor(std::vector{x}), {1}});
  }
  const auto loss = [](const messages::tensor& w) {
    return optimizers::evaluation{w.values()[0] * w.values()[0]};
  };
  const auto dropped =
      actors::drop_by_loss(heard, messages::tensor(1), loss, {.drop = 3, .leave_one_out = true});
  REQUIRE(dropped.size() == 3);
  for (std::uint32_t i = 0; i < 3; ++i) CHECK(dropped[i].peer.value == 4 - i);
  CHECK(dropped[2].measured == doctest::Approx(4.0 / 9));
  CHECK(dropped[2].limit == 0);
}

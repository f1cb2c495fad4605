#include "actors/privacy/member_noise.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <vector>

using namespace starling;
using actors::member_noise;

namespace {

member_noise::options with_fixed_keys(member_noise::options how) {
  how.begin_step = [](std::uint64_t round) {
    return std::optional(messages::key_stream(messages::stream_key(), round).next_key());
  };
  return how;
}

/// Member i changes every parameter by `changes[i]`, and claims ever more weight.
std::vector<float> combine(member_noise& rule, const std::vector<float>& changes, std::size_t size,
                           std::uint64_t round = 1) {
  std::vector<messages::contribution> updates;
  for (std::uint32_t i = 0; i < changes.size(); ++i) {
    const std::vector<float> values(size, changes[i]);
    updates.push_back({{i}, messages::tensor(std::span<const float>(values)), {i + 1U}, i + 1.0});
  }
  const auto combined = rule.combine(updates, {.origin = messages::tensor(size), .seed = round});
  const auto values = combined.value().parameters.values();
  return {values.begin(), values.end()};
}

}  // namespace

TEST_CASE("one more member moves the noisy mean by at most the clipping norm over a fixed count") {
  member_noise rule(with_fixed_keys({.clip = 2, .quantile = 0, .members = 10}));
  const auto without = combine(rule, {0.01F, 0.02F}, 100);
  for (const auto& [change, norm] : {std::pair(1e30F, 0.2), std::pair(0.1F, 0.1)}) {
    const auto with = combine(rule, {0.01F, 0.02F, change}, 100);
    double squares = 0;
    for (std::size_t i = 0; i < with.size(); ++i) squares += std::pow(with[i] - without[i], 2);
    CHECK(std::sqrt(squares) == doctest::Approx(norm).epsilon(1e-5));  // rounding to floats
  }
}

TEST_CASE("the noise on the members' sum and on their count add up to the accounted mechanism") {
  member_noise rule(with_fixed_keys({.noise_multiplier = 1.5, .clip = 2, .members = 4}));
  CHECK(std::pow(rule.sum_multiplier(), -2) + std::pow(2 * rule.count_deviation(), -2) ==
        doctest::Approx(std::pow(1.5, -2)));
  double squares = 0;
  for (const float x : combine(rule, {0}, 40'000)) squares += static_cast<double>(x) * x;
  // The estimate has a relative standard deviation of 0.35 %.
  CHECK(std::sqrt(squares / 40'000) / (rule.sum_multiplier() * 2 / 4) ==
        doctest::Approx(1).epsilon(0.007));
}

TEST_CASE("the clipping norm finds the median norm from above and below, and is checkpointed") {
  std::vector<float> norms;
  for (int i = 1; i <= 200; ++i) norms.push_back(static_cast<float>(i) / 100);
  for (const double start : {0.01, 100.0}) {
    member_noise rule(with_fixed_keys({.clip = start, .members = 200}));
    for (std::uint64_t round = 1; round <= 150; ++round) combine(rule, norms, 1, round);
    CHECK(std::abs(rule.clip() - 1) < 0.1);  // the count's noise leaves about 0.02
    member_noise resumed(with_fixed_keys({}));
    REQUIRE(resumed.recall(rule.memory().value()));
    CHECK(resumed.clip() == rule.clip());
    CHECK_FALSE(resumed.recall(std::vector<std::byte>(8)));
  }
}

TEST_CASE("without budget the members' updates do not reach the model") {
  member_noise rule({.begin_step = [](std::uint64_t) { return std::nullopt; }});
  CHECK(combine(rule, {1, 2}, 3) == std::vector<float>(3));
}

#include "actors/privacy/clipped_sums.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <limits>

#include "actors/exchange/buckets/bucket_words.hpp"
#include "actors/privacy/member_noise.hpp"

using namespace starling;

TEST_CASE(
    "a member moves a noisy secure sum by at most the clipping norm, whatever its mates send") {
  constexpr std::size_t size = 100;
  actors::member_noise rule(
      {.clip = 2,
       .quantile = 0,
       .members = 1,
       .begin_step = [](std::uint64_t) { return std::optional(messages::stream_key()); },
       .bucket_size = 4});
  const std::vector<float> start(size, 3);
  const messages::tensor origin{std::span(start)};
  const auto model_with = [&](float own, std::uint32_t mates) {
    auto sum = rule.sums().words(std::vector<float>(size, own), start);
    for (auto& word : sum)
      word = static_cast<std::int32_t>(static_cast<std::uint32_t>(word) + mates);
    const messages::contribution row{
        {0}, actors::mean_model(origin, sum, 4, rule.sums().unit()), {4}, 4};
    return rule.combine({&row, 1}, {.origin = origin}).value().parameters;
  };
  const auto influence = [&](float own, std::uint32_t mates) {
    const auto with = model_with(own, mates), without = model_with(3, mates);
    double norm = 0;
    for (std::size_t i = 0; i < size; ++i)
      norm = std::hypot(norm, with.values()[i] - without.values()[i]);
    return norm;
  };
  for (const std::uint32_t mates : {0U, 1U << 30U, (1U << 31U) - 1})
    CHECK(influence(1e30F, mates) <= 2);
  CHECK(influence(1e30F, 0) > 1.999);
  CHECK(influence(3.1F, 0) == doctest::Approx(1).epsilon(1e-4));
  CHECK(influence(std::numeric_limits<float>::infinity(), 0) == 0);
}

TEST_CASE("a clipping norm that rounding would swallow is rejected") {
  const std::vector<float> large(4, 1e6F);
  CHECK_THROWS(static_cast<void>(actors::clipped_sums{0.1, 4}.words(large, large)));
}

#include "actors/exchange/buckets/weighted_words.hpp"

#include <cmath>
#include <cstdint>
#include <vector>

#include <doctest/doctest.h>

#include "aggregation/secure/fixed_point_scale.hpp"
#include "messages/types/random.hpp"

using namespace starling;

TEST_CASE("a weight is rounded to two digits") {
  for (const auto& [examples, weight] : std::vector<std::pair<std::uint64_t, std::uint64_t>>{
           {0, 0}, {7, 7}, {99, 99}, {104, 100}, {105, 110}, {999, 1000}, {2'449'999, 2'400'000}})
    CHECK(actors::rounded_weight(examples) == weight);
}

TEST_CASE("weighted words add up to the weighted mean, for small and large changes and weights") {
  messages::random_source random(7);
  for (const std::size_t members : {2U, 4U, 7U, 256U}) {
    const auto scale = aggregation::fixed_point_scale::for_sum(members, 64);  // the default range
    const double unit = scale ? 1 / scale->factor() : 0;
    REQUIRE(unit > 0);
    const actors::weighted_words form(members, unit);
    const std::vector<float> sizes{1e-3F, 1, 1e3F};
    const std::vector<float> base(sizes.size());
    std::vector<std::uint32_t> sum(actors::weighted_word_count(base.size()));
    std::vector<double> expected(base.size());
    std::uint64_t total = 0;
    for (std::size_t member = 0; member < members; ++member) {
      const std::uint64_t weight = member == 0 ? 900'000 : random.below(100);
      auto model = sizes;
      for (auto& one : model) one *= static_cast<float>(random.below(2001)) / 1000 - 1;
      const auto encoded = form.encode(base, model, weight);
      REQUIRE(encoded.clipped == 0);
      for (std::size_t i = 0; i < sum.size(); ++i)
        sum[i] += static_cast<std::uint32_t>(encoded.words[i]);
      for (std::size_t i = 0; i < model.size(); ++i)
        expected[i] += static_cast<double>(weight) * model[i];
      total += weight;
    }
    const std::vector<std::int32_t> words(sum.begin(), sum.end());
    CHECK(form.total_weight(words) == total);
    std::vector<float> mean(base.size());
    form.decode(base, words, mean);
    // Half a unit for each member, and the rounding to float32.
    const double rounding = static_cast<double>(members) * unit / static_cast<double>(total);
    for (std::size_t i = 0; i < mean.size(); ++i)
      CHECK(std::abs(mean[i] - expected[i] / static_cast<double>(total)) <=
            rounding + 1e-7 * sizes[i]);
  }
}

TEST_CASE("a weighted change that two words cannot hold is counted") {
  const actors::weighted_words form(4, 0x1p-22);
  const std::vector<float> base{0, 0};
  CHECK(form.encode(base, std::vector{1e4F, -1e4F}, 1'000'000).clipped == 0);
  CHECK(form.encode(base, std::vector{1e4F, -1e9F}, 1'000'000).clipped == 1);
}

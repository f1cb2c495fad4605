#include "optimizers/inference/decoding/cached_decoder.hpp"

#include <algorithm>
#include <cmath>

#include <doctest/doctest.h>

#include "tests/optimizers/inference/decoding/sample_decoders.hpp"

using namespace starling;

namespace {

void check_against_whole_pass(optimizers::cached_decoder& cached,
                              const optimizers::network& decoder,
                              const std::vector<float>& parameters,
                              const std::vector<float>& text) {
  const auto expected = decoder.next(parameters, text);
  const auto found = cached.next(text);
  REQUIRE(found.size() == expected.size());
  float error = 0;
  for (std::size_t i = 0; i < found.size(); ++i) {
    error = std::max(error, std::abs(found[i] - expected[i]) / (expected[i] + 1e-20F));
  }
  CHECK(error < 1e-3F);  // float32 sums in another order, and logits of up to about 30
}

}  // namespace

TEST_CASE("the cache gives the probabilities of a whole pass, also beyond the context") {
  auto stacks = sample_decoders::causal();
  for (const auto& one : sample_decoders::not_causal()) stacks.push_back(one);
  for (const auto& layers : stacks) {
    CAPTURE(layers.front());
    const auto decoder = sample_decoders::build(layers);
    const auto parameters = sample_decoders::random_parameters(*decoder);
    optimizers::cached_decoder cached(*decoder, parameters);
    messages::random_source random(1);
    std::vector<float> text{5, 200, 17};
    while (text.size() < 3 * sample_decoders::context) {
      check_against_whole_pass(cached, *decoder, parameters, text);
      text.push_back(static_cast<float>(random.below(sample_decoders::vocabulary)));
    }
  }
}

TEST_CASE("a text that is repeated, shortened or changed gets no stale keys") {
  const auto decoder = sample_decoders::build(sample_decoders::causal().front());
  const auto parameters = sample_decoders::random_parameters(*decoder);
  optimizers::cached_decoder cached(*decoder, parameters);
  const std::vector<std::vector<float>> texts{
      {1, 2, 3, 4, 5}, {1, 2, 3, 4, 5}, {1, 2}, {1, 9, 3, 4, 5, 6}, {7}, {7, 1000, -1, 2}};
  for (const auto& text : texts) check_against_whole_pass(cached, *decoder, parameters, text);
}

TEST_CASE("within the context each token passes the layers once") {
  const auto decoder = sample_decoders::build(sample_decoders::causal().front());
  const auto parameters = sample_decoders::random_parameters(*decoder);
  optimizers::cached_decoder cached(*decoder, parameters);
  std::vector<float> text{1, 2, 3};
  while (text.size() <= sample_decoders::context) {
    CHECK(cached.next(text).size() == 300);
    CHECK(cached.positions_computed() == text.size());
    text.push_back(static_cast<float>(text.size()));
  }
}

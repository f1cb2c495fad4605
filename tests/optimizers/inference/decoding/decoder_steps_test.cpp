#include "optimizers/inference/decoding/decoder_steps.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/inference/decoding/sample_decoders.hpp"

using namespace starling;

TEST_CASE("a decoder has steps exactly if no layer but attention mixes positions") {
  for (const auto& layers : sample_decoders::causal()) {
    CHECK(optimizers::decoder_steps(*sample_decoders::build(layers)).has_value());
  }
  for (const auto& layers : sample_decoders::not_causal()) {
    CHECK_FALSE(optimizers::decoder_steps(*sample_decoders::build(layers)).has_value());
  }
}

TEST_CASE("attention becomes a projection, the attention itself and another projection") {
  const auto decoder = sample_decoders::build({"embed 4", "attention 2", "linear auto"});
  const auto steps = optimizers::decoder_steps(*decoder).value();
  REQUIRE(steps.size() == 5);
  const auto blocks = decoder->layout();
  CHECK(std::get<optimizers::decoder_step::affine>(steps[1]).offset == blocks[2].offset);
  CHECK(std::get<optimizers::decoder_step::attend>(steps[2]).heads == 2);
  CHECK(std::get<optimizers::decoder_step::affine>(steps[3]).offset == blocks[4].offset);
}

#include "optimizers/inference/generation.hpp"

#include <algorithm>

#include <doctest/doctest.h>

#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/networks/build_network.hpp"
#include "tests/optimizers/inference/decoding/sample_decoders.hpp"
#include "tests/optimizers/inference/sample_model.hpp"

using namespace starling;

TEST_CASE("a model goes on with a text, the same for the same seed") {
  const std::vector<std::size_t> shape{1, 4, 1};
  const std::vector<std::string> layers{"embed 1", "linear auto"};
  const auto made =
      *optimizers::build_network(layers, shape, 4, 256, optimizers::loss_kind::cross_entropy);
  std::vector<float> w(made->dimension());
  w[w.size() - 256 + 'x'] = 3;  // the bias of x
  optimizers::trained_model model;
  model.network = made;
  model.answers = made;
  model.parameters = messages::tensor(std::span<const float>(w));
  CHECK(*optimizers::generate(model, "a", {.length = 3, .temperature = 0}) == "xxx");
  const auto some = optimizers::generate(model, "abcdefg", {.length = 50, .seed = 5});
  REQUIRE(some);
  CHECK(some->size() == 50);
  CHECK(*some != std::string(50, 'x'));
  CHECK(*some == *optimizers::generate(model, "abcdefg", {.length = 50, .seed = 5}));
  CHECK_FALSE(optimizers::generate(model, "", {}));
  CHECK_FALSE(optimizers::generate(model, "a", {.temperature = -1}));
  CHECK(optimizers::generate(model, "a", {.length = 3, .tokens = 7})->size() == 7);
}

TEST_CASE("the cache changes no token, also beyond the context and with adapters") {
  for (const auto& layers : sample_decoders::causal()) {
    const auto decoder = sample_decoders::build(layers);
    const auto parameters = sample_decoders::random_parameters(*decoder);
    std::vector<float> text{'a', 'b'};
    std::string expected;
    while (expected.size() < 3 * sample_decoders::context) {
      auto shares = decoder->next(parameters, text);
      shares.resize(sample_decoders::vocabulary);
      const auto likeliest = std::ranges::max_element(shares) - shares.begin();
      text.push_back(static_cast<float>(likeliest));
      expected += static_cast<char>(likeliest);
    }
    optimizers::trained_model model;
    model.network = decoder;
    model.parameters = messages::tensor(std::span<const float>(parameters));
    const optimizers::generation greedy{.length = expected.size(), .temperature = 0};
    CHECK(*optimizers::generate(model, "ab", greedy) == expected);
  }
}

TEST_CASE("a model of something else is refused") {
  const auto other = optimizers::to_trained_model(sample_file());
  REQUIRE(other);
  const auto said = optimizers::generate(*other, "a", {});
  REQUIRE_FALSE(said);
  CHECK(said.error().find("learned no text") != std::string::npos);
}

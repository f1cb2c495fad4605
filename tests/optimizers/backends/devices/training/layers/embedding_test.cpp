#include <doctest/doctest.h>

#include <algorithm>

#include "optimizers/core/models/partial_model.hpp"
#include "optimizers/core/models/zoo.hpp"
#include "tests/support/device_models.hpp"

namespace {

using namespace starling::optimizers;

auto texts(std::size_t length, std::size_t tokens, std::size_t count) {
  return support::data_of(
      {.shape = {1, length}, .classes = tokens, .is_text = true, .count = count});
}

auto small_decoder(const dataset& data) {
  return support::network_of({"tied 8 positions 9", "residual", "layer_norm", "attention 2", "end",
                              "residual", "linear 8 lora 2", "end", "end"},
                             data);
}

/// Two steps, the second of which is short.
training_request text_request(const model& learned, const std::shared_ptr<const dataset>& data,
                              std::uint32_t node) {
  training_request made{.start = support::noisy_start(learned, node + 1),
                        .data = data,
                        .examples = {4, 1 + (node % 3)},
                        .rule = sgd_steps{.rate = 0.1F}};
  for (std::uint32_t i = 0; i < 4 + made.examples[1]; ++i) {
    made.rows.push_back(static_cast<std::uint32_t>((node + i) % data->size()));
  }
  return made;
}

void check_bits_among_others(devices::device& on, const std::shared_ptr<const model>& learned,
                             const std::shared_ptr<const dataset>& data,
                             const devices::load_options& options) {
  const auto loaded = devices::load_model(on.shared_from_this(), learned, 1, options);
  const std::uint32_t nodes = learned->dimension() < 10'000'000 ? 9 : 2;
  std::vector<training_request> requests;
  for (std::uint32_t i = 0; i < nodes; ++i) requests.push_back(text_request(*learned, data, i));
  const auto together = loaded->train(requests);
  for (const std::uint32_t node : {0U, nodes - 1}) {
    const auto alone = loaded->train({&requests[node], 1}).front();
    CHECK(alone.parameters.all_finite());
    CHECK(alone.parameters == together[node].parameters);
    CHECK(alone.losses == together[node].losses);
  }
}

}  // namespace

TEST_CASE("an embedding whose tokens repeat or are absent is the processor's (small)" *
          doctest::test_suite("devices")) {
  support::check_stack({"embed 5", "linear auto"},
                       {.shape = {1, 6}, .classes = 17, .is_text = true, .count = 4});
}

TEST_CASE("an embedding of more tokens than a block sorts is the processor's" *
          doctest::test_suite("devices")) {
  support::check_stack({"tied 132", "relu", "end"},
                       {.shape = {1, 300}, .classes = 7, .is_text = true, .count = 2});
}

TEST_CASE("a device rejects an embedding of learned inputs") {
  const auto learned = support::network_of({"linear 1", "embed 4", "linear auto"}, *texts(6, 5, 1));
  CHECK(devices::unsupported_part(*learned) == "an embedding after a layer that is learned");
}

TEST_CASE("a tied decoder is the processor's, also where only some blocks are learned" *
          doctest::test_suite("devices")) {
  const auto data = texts(6, 11, 8);
  const auto whole = small_decoder(*data);
  support::check_model(whole, data);
  for (const std::vector<std::string>& learned :
       {std::vector<std::string>{"lora"}, {"places", "shift"}}) {
    support::check_model(
        std::make_shared<partial_model>(whole, learned, support::noisy_start(*whole, 2)), data);
  }
}

TEST_CASE("a decoder has the same bits alone and among others, and the processor's outputs" *
          doctest::test_suite("devices")) {
  const auto data = texts(6, 11, 8);
  const auto learned = std::static_pointer_cast<const network>(small_decoder(*data));
  const auto start = support::noisy_start(*learned);
  const auto wanted = learned->probabilities(start.values(), {data->inputs, data->targets});
  for (const auto& on : support::devices()) {
    check_bits_among_others(*on, learned, data, {});
    auto said = devices::load_model(on, learned)->outputs(start, data->inputs);
    REQUIRE(said.size() == data->size() * 6 * 11);
    for (std::size_t i = 0; i < data->size(); ++i) {
      const auto last = std::span(said).subspan(((6 * i) + 5) * 11, 11);
      turn_into_probabilities(last);
      CHECK(std::ranges::equal(last, std::span(wanted).subspan(11 * i, 11),
                               [](float a, float b) { return std::abs(a - b) < 1e-5F; }));
    }
  }
}

TEST_CASE("the built-in transformers are the processor's on a GPU, in each precision" *
          doctest::test_suite("devices")) {
  struct named {
    const char* name;
    starling::model::options model;
    std::size_t tokens;
    std::size_t length;
  };
  const std::vector<named> all{{"transformer-tiny", starling::model::transformer_tiny{}, 256, 64},
                               {"gpt-small", starling::model::gpt_small{}, 50'257, 512},
                               {"gpt-medium", starling::model::gpt_medium{}, 50'257, 64}};
  for (const auto& [name, options, tokens, length] : all) {
    INFO(std::string(name));
    const auto data = texts(length, tokens, 4);
    const auto stack = layers_of(options).value_or(std::vector<std::string>{});
    const auto exact = support::network_of(stack, *data);
    CHECK(!devices::unsupported_part(*exact));
    for (const auto& on : support::devices()) {
      // A processor that claims to be a GPU has no tensor cores.
      if (!on->facts().has_tensor_cores) continue;
      const auto start = initial_parameters(*exact, 1);
      const auto check = [&](const auto& learned, bool allows_tf32, double tolerance) {
        const auto loaded = devices::load_model(on, learned, 1, {.allows_tf32 = allows_tf32});
        CHECK(devices::difference_from_processor(*loaded, *exact, start, data, tolerance)
                  .value_or("") == "");
      };
      const auto halved = support::network_of(stack, *data, {.halves = kernels::half_format::bf16});
      check(exact, false, 1e-4);
      check(exact, true, 4e-3);    // eight roundings to 11 bits
      check(halved, false, 3e-2);  // and to 8 bits
      check_bits_among_others(*on, halved, data, {});
    }
  }
}

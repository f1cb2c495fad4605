#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "optimizers/core/models/zoo.hpp"
#include "tests/support/device_models.hpp"

namespace {

using namespace starling::optimizers;

/// Two steps for each node; the second is short.
std::vector<training_request> picture_requests(const model& learned,
                                               const std::shared_ptr<const dataset>& data) {
  std::vector<training_request> all;
  for (const std::uint32_t examples : {32U, 19U, 3U}) {
    training_request made{.start = support::noisy_start(learned, examples),
                          .data = data,
                          .examples = {examples, examples / 2},
                          .rule = sgd_steps{.rate = 0.01F}};
    for (std::uint32_t i = 0; i < examples + (examples / 2); ++i) made.rows.push_back(i);
    all.push_back(std::move(made));
  }
  return all;
}

/// Gradients, evaluations and outputs are the processor's, and other nodes change no bit.
void check_picture_network(const std::vector<std::string>& stack, std::vector<std::size_t> shape) {
  const auto data = support::data_of({.shape = std::move(shape), .classes = 10, .count = 48});
  const auto learned = support::network_of(stack, *data);
  support::check_model(learned, data);
  const auto requests = picture_requests(*learned, data);
  const batch all{data->inputs, data->targets};
  for (const auto& on : support::devices()) {
    const auto loaded = devices::load_model(on, learned);
    const auto together = loaded->train(requests);
    for (std::size_t i = 0; i < requests.size(); ++i) {
      const auto alone = loaded->train({&requests[i], 1}).front();
      CHECK(std::ranges::equal(alone.parameters.values(), together[i].parameters.values()));
      CHECK(alone.losses == together[i].losses);
      std::vector<float> gradient(learned->dimension());
      const double loss = learned->gradient(requests[i].start.values(),
                                            all.slice(0, requests[i].examples[0]), gradient);
      CHECK(alone.losses.at(0) == doctest::Approx(loss).epsilon(1e-5));
    }
    const auto& trained = together[0].parameters;
    const auto outputs = loaded->outputs(trained, data->input(0));
    REQUIRE(outputs.size() == data->classes);
    double sum = 0;
    for (const float one : outputs) sum += std::exp(static_cast<double>(one));
    const auto right = static_cast<double>(outputs.at(static_cast<std::size_t>(data->targets[0])));
    const double wanted = learned->evaluate(trained.values(), all.slice(0, 1)).loss;
    CHECK(std::log(sum) - right == doctest::Approx(wanted).epsilon(1e-4));
  }
}

}  // namespace

TEST_CASE("convolutions with odd sizes, strides and groups are the processor's (small)" *
          doctest::test_suite("devices")) {
  support::check_stack({"conv 6 2 padding 0", "conv 9 3 stride 2 groups 3", "mean_pool"},
                       {.shape = {6, 5, 3}, .classes = 9, .count = 5});
}

TEST_CASE("a stride that divides the picture is the processor's, with any padding" *
          doctest::test_suite("devices")) {
  support::check_stack({"conv 8 1", "relu", "conv 8 5 stride 3 padding 1 groups 2", "mean_pool"},
                       {.shape = {9, 6, 1}, .classes = 8});
}

TEST_CASE("a residual network is the processor's, and has the same bits among other nodes" *
          doctest::test_suite("devices")) {
  check_picture_network({"conv 8", "max_pool", "relu", "residual", "conv 10 3 stride 2",
                         "group_norm 2", "end", "relu", "mean_pool"},
                        {8, 12, 1});
}

TEST_CASE("cnn-small and resnet-8 are the processor's on a GPU" * doctest::test_suite("devices")) {
  const auto is_processor = [](const auto& on) { return on->facts().is_processor; };
  if (std::ranges::all_of(support::devices(), is_processor)) return;
  const std::vector<std::string> none;
  check_picture_network(layers_of(starling::model::cnn_small{}).value_or(none), {32, 32, 3});
  check_picture_network(layers_of(starling::model::resnet_8{}).value_or(none), {28, 28, 1});
}

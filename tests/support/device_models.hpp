#pragma once

#include <doctest/doctest.h>

#include <cmath>
#include <functional>
#include <memory>
#include <numeric>
#include <string>
#include <vector>

#include "optimizers/backends/devices/training/load_model.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/networks/build_network.hpp"
#include "tests/support/devices.hpp"

// Compares models on devices with the processor.

namespace support {

namespace learning = starling::optimizers;

struct random_examples {
  std::vector<std::size_t> shape{12};  ///< Of one example, as `dataset::shape`.
  std::size_t classes = 5;             ///< 0: a real target.
  bool is_text = false;                ///< The inputs are tokens.
  std::size_t count = 24;
};

inline std::shared_ptr<const learning::dataset> data_of(const random_examples& wanted) {
  auto made = std::make_shared<learning::dataset>();
  made->features = std::reduce(wanted.shape.begin(), wanted.shape.end(), 1UZ, std::multiplies{});
  made->classes = wanted.classes;
  if (wanted.shape.size() > 1) made->shape = wanted.shape;
  starling::messages::random_source random(7);
  const auto draw = [&](bool is_label) {
    const auto classes = static_cast<double>(wanted.classes);
    return static_cast<float>(is_label ? std::floor(random.uniform(0, classes)) : random.normal());
  };
  for (std::size_t i = 0; i < wanted.count; ++i) {
    for (std::size_t k = 0; k < made->features; ++k) made->inputs.push_back(draw(wanted.is_text));
    made->targets.push_back(draw(wanted.classes > 0));
  }
  return made;
}

inline std::shared_ptr<const learning::model> network_of(
    const std::vector<std::string>& stack, const learning::dataset& data,
    const learning::activation_storage& storage = {}) {
  const auto loss =
      data.classes == 0 ? learning::loss_kind::squared : learning::loss_kind::cross_entropy;
  auto built = learning::build_network(stack, data.shape, data.features,
                                       std::max(data.classes, 1UZ), loss, {.storage = storage});
  if (!built) FAIL(built.error());
  return built.value();
}

/// The model's own start with noise, so that no bias is 0 and no scale is 1.
inline starling::messages::tensor noisy_start(const learning::model& learned,
                                              std::uint64_t seed = 1) {
  auto start = learning::initial_parameters(learned, seed);
  starling::messages::random_source random(seed);
  for (float& one : start.mutate()) one += static_cast<float>(random.uniform(-0.05, 0.05));
  return start;
}

struct comparison {
  std::size_t micro_batches = 1;
  double tolerance = 1e-4;  ///< Of each block's gradient, relative to its length.
  gpu::load_options options{};
};

/// Compares a step's loss and gradients, and an evaluation, on each device.
inline void check_model(const std::shared_ptr<const learning::model>& learned,
                        const std::shared_ptr<const learning::dataset>& data,
                        const comparison& how = {}) {
  REQUIRE(gpu::unsupported_part(*learned).value_or("") == "");
  const learning::evaluation_request asked{noisy_start(*learned), data, data->size()};
  const auto wanted = learned->evaluate(asked.parameters.values(), {data->inputs, data->targets});
  for (const auto& on : devices()) {
    INFO(on->facts().name);
    const auto loaded = gpu::load_model(on, learned, how.micro_batches, how.options);
    CHECK(gpu::difference_from_processor(*loaded, *learned, asked.parameters, data, how.tolerance)
              .value_or("") == "");
    const auto found = loaded->evaluate({&asked, 1}).front();
    CHECK(found.loss == doctest::Approx(wanted.loss).epsilon(1e-5));
    CHECK((found.accuracy == wanted.accuracy ||
           (std::isnan(found.accuracy) && std::isnan(wanted.accuracy))));
  }
}

/// check_stack({"conv 4", "relu", "dense auto"}, {.shape = {6, 6, 3}})
inline void check_stack(const std::vector<std::string>& stack, const random_examples& examples = {},
                        const comparison& how = {}) {
  const auto data = data_of(examples);
  check_model(network_of(stack, *data), data, how);
}

}  // namespace support

#include "optimizers/backends/devices/device_driver.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/models/catalogue.hpp"

namespace {

using namespace starling::optimizers;

struct counting_device final : matrix_device {
  std::shared_ptr<matrix_device> real;
  std::size_t products = 0;

  [[nodiscard]] std::string name() const override { return real->name(); }
  void multiply(const matrix_product& what) override {
    ++products;
    real->multiply(what);
  }
};

void check_agreement(const std::shared_ptr<matrix_device>& real) {
  starling::messages::random_source random(1);
  dataset data;
  data.shape = {16, 16};
  data.features = 256;
  data.classes = 10;
  data.targets = {1, 2, 3, 4, 5, 6, 7};
  for (std::size_t i = 0; i < data.size() * data.features; ++i)
    data.inputs.push_back(static_cast<float>(random.normal()));
  const batch examples{data.inputs, data.targets};
  using starling::model::options;
  for (const auto& [what, products] : std::vector<std::pair<options, std::size_t>>{
           {starling::model::mlp{{256, 700, 300, 10}}, 5},
           {starling::model::network{
                {"conv 24", "gelu", "conv 25", "gelu", "linear 30", "dense 21", "dense auto"}},
            3 * (7 + 2)}}) {
    const auto learned = make_model(what, data).value();
    const auto w = initial_parameters(*learned, 1);
    const auto device = std::make_shared<counting_device>();
    device->real = real;
    std::vector<float> here(w.size()), there(w.size());
    const double loss = learned->gradient(w.values(), examples, here);
    CHECK(
        std::abs(stepping_model(learned, {.device = device}).gradient(w.values(), examples, there) -
                 loss) < 1e-4);
    CHECK(device->products == products);
    std::size_t off = 0;
    for (std::size_t i = 0; i < here.size(); ++i)
      off += std::abs(here[i] - there[i]) < 1e-4F ? 0 : 1;
    CHECK(off == 0);
  }
}

}  // namespace

TEST_CASE("gradients by OpenCL are within 1e-4 of the processor's" *
          doctest::test_suite("devices")) {
  check_agreement(starling::optimizers::open_opencl());
}

TEST_CASE("gradients by CUDA are within 1e-4 of the processor's") {
  std::shared_ptr<matrix_device> device;
  try {
    device = starling::optimizers::open_cuda();
  } catch (const std::runtime_error& why) {
    MESSAGE("skipped: " << std::string(why.what()));
    return;
  }
  check_agreement(device);
}

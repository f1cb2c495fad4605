#include <doctest/doctest.h>

#include "tests/support/device_models.hpp"

namespace {

/// Counts the products of a library among what it is asked to record.
class library_counter final : public support::forwarding_device {
 public:
  library_counter() : forwarding_device(support::idle_device()) {
    facts_.driver = support::gpu::driver_kind::cuda;
  }
  [[nodiscard]] const support::gpu::device_facts& facts() const override { return facts_; }

  std::size_t products = 0;

 private:
  void observe(std::span<const support::gpu::launch> launches) override {
    for (const auto& one : launches) products += one.product ? 1U : 0U;
  }
  support::gpu::device_facts facts_ = inner()->facts();
};

}  // namespace

TEST_CASE("the shapes alone decide which products go to a library") {
  using namespace starling::optimizers;
  const auto data = support::data_of({.shape = {1, 64}, .classes = 9, .is_text = true, .count = 1});
  const auto products_of = [&](const std::string& width, std::size_t nodes) {
    const auto learned = support::network_of({"tied " + width, "linear " + width, "end"}, *data);
    const auto on = std::make_shared<library_counter>();
    const training_request request{.start = initial_parameters(*learned, 1),
                                   .data = data,
                                   .rows = std::vector<std::uint32_t>(32),
                                   .examples = {32},
                                   .rule = sgd_steps{.rate = 0.1F}};
    std::ignore = devices::load_model(on, learned)->train(std::vector(nodes, request));
    return on->products;
  };
  CHECK(products_of("128", 1) == 0);
  CHECK(products_of("768", 1) == 3);
  CHECK(products_of("768", 9) == 9 * 3);
}

TEST_CASE("a library's products, with short batches and odd sizes, give the processor's gradients" *
          doctest::test_suite("devices")) {
  const auto data = support::data_of({.shape = {1, 6}, .classes = 11, .is_text = true, .count = 3});
  const std::vector<std::string> stack{"tied 8", "residual", "linear 8", "gelu", "end", "end"};
  support::check_model(support::network_of(stack, *data), data,
                       {.options = {.library_reuse_min = 1}});
  const auto halves = support::learning::kernels::half_format::bf16;
  support::check_model(
      support::network_of(stack, *data, {.halves = halves}), data,
      {.micro_batches = 4, .tolerance = 2e-2, .options = {.library_reuse_min = 1}});
}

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

/// Computes a library's products in float32 by three loops on the host, which Oclgrind can run.
class looping_device final : public support::forwarding_device {
 public:
  using forwarding_device::forwarding_device;

  [[nodiscard]] std::unique_ptr<support::gpu::recording> record(
      std::vector<support::gpu::launch> launches) override {
    auto made = std::make_unique<one_by_one>();
    made->on = this;
    made->launches = std::move(launches);
    return made;
  }

 private:
  struct one_by_one final : support::gpu::recording {
    looping_device* on = nullptr;
    std::vector<support::gpu::launch> launches;

    void replay() const override {
      for (const auto& one : launches) {
        if (one.product) {
          on->multiply(*one.product);
        } else {
          on->run({&one, 1});
        }
      }
    }
  };

  auto matrix_of(const support::gpu::product_factor& factor, std::size_t rows,
                 std::size_t columns) {
    const std::size_t count = (factor.is_transposed ? columns : rows) * factor.stride;
    return [factor, all = support::download_all<float>(*this, factor.first, count)](std::size_t i,
                                                                                    std::size_t k) {
      return all.at(factor.is_transposed ? (k * factor.stride) + i : (i * factor.stride) + k);
    };
  }

  void multiply(const support::gpu::library_product& p) {
    const auto a = matrix_of(p.a, p.rows, p.depth);
    const auto b = matrix_of(p.b, p.depth, p.columns);
    std::vector<float> c(std::size_t{p.rows} * p.c_stride);
    for (std::size_t i = 0; i < p.rows; ++i) {
      for (std::size_t j = 0; j < p.columns; ++j) {
        for (std::size_t k = 0; k < p.depth; ++k) c[(i * p.c_stride) + j] += a(i, k) * b(k, j);
      }
    }
    upload(std::as_bytes(std::span(c)), p.c);
  }
};

}  // namespace

TEST_CASE(
    "nodes whose factors are copied for a library have the bits that they have alone (small)" *
    doctest::test_suite("devices")) {
  using namespace starling::optimizers;
  const auto data = support::data_of({.shape = {1, 6}, .classes = 11, .is_text = true, .count = 3});
  const auto learned = support::network_of({"embed 5", "linear auto"}, *data);
  std::vector<training_request> requests;
  for (std::uint32_t node = 0; node < 2; ++node) {
    requests.push_back({.start = support::noisy_start(*learned, node + 1),
                        .data = data,
                        .rows = std::vector<std::uint32_t>(3UZ << node, node),
                        .examples = std::vector<std::uint32_t>(node + 1, 3),
                        .rule = sgd_steps{.rate = 0.1F}});
  }
  for (const auto& real : support::devices()) {
    const auto on = std::make_shared<looping_device>(real);
    const auto loaded = devices::load_model(on, learned, 1, {.library_reuse_min = 1});
    CHECK(devices::difference_from_processor(*loaded, *learned, requests[0].start, data, 1e-4)
              .value_or("") == "");
    const auto together = loaded->train(requests);
    for (std::size_t node = 0; node < 2; ++node) {
      CHECK(loaded->train({&requests[node], 1}).front().parameters == together[node].parameters);
    }
  }
}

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

#include "optimizers/backends/devices/runtime/queued_device_driver.hpp"

#include <doctest/doctest.h>

#include <array>
#include <stdexcept>

#include "optimizers/backends/devices/runtime/device_tensor.hpp"
#include "tests/support/devices.hpp"

namespace {

using namespace starling::optimizers::devices;

struct stumbling_queue final : support::idle_queue {
  device_error::kind cause = device_error::kind::failed;
  void upload(std::span<const std::byte> /*from*/, address /*to*/) override {
    throw device_error(cause, "the first cause");
  }
};

}  // namespace

TEST_CASE("a device gives no result after a failure, but does after a lack of memory") {
  auto queue = std::make_unique<stumbling_queue>();
  auto& cause = queue->cause = device_error::kind::out_of_memory;
  const auto on = make_queued_device(std::move(queue), default_kernel_files());
  const auto held = on->allocate(4);
  std::array<std::byte, 4> bytes{};
  CHECK_THROWS_AS(on->upload(bytes, held->first()), device_error);
  CHECK_NOTHROW(on->download(held->first(), bytes));
  cause = device_error::kind::failed;
  CHECK_THROWS_AS(on->upload(bytes, held->first()), device_error);
  CHECK_THROWS_WITH_AS(on->download(held->first(), bytes), "the first cause", device_error);
}

TEST_CASE("no driver accepts a launch that CUDA would reject") {
  const auto on = support::idle_device();
  const auto run = [&](std::array<std::uint32_t, 3> threads, std::array<std::uint32_t, 3> blocks) {
    on->run(
        std::array{launch{.kernel = {"widen_bfloat16.cl", "any", {}, threads}, .blocks = blocks}});
  };
  run({16, 16, 1}, {100'000, 65'535, 1});
  CHECK_THROWS_AS(run({16, 17, 1}, {1, 1, 1}), std::logic_error);
  CHECK_THROWS_AS(run({1, 1, 65}, {1, 1, 1}), std::logic_error);
  CHECK_THROWS_AS(run({1, 1, 1}, {1, 1, 65'536}), std::logic_error);
  CHECK(on->usage().launches == 1);
}

TEST_CASE("reading a tensor of a failed device throws") {
  const auto on = std::make_shared<support::failing_device>(support::idle_device(), 2);
  const auto held = on->allocate(128);
  CHECK(tensor_at(*on, held, held->first(), 32, true).values()[0] == 0);
  CHECK_THROWS_AS(std::ignore = tensor_at(*on, held, held->first(), 32, true).values(),
                  device_error);
}

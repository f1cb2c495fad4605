#include "optimizers/backends/devices/runtime/open_driver.hpp"

#include <doctest/doctest.h>

#include <bit>
#include <cmath>
#include <cstdlib>
#include <future>
#include <string>
#include <vector>

#include "optimizers/backends/devices/runtime/device_tensor.hpp"
#include "optimizers/backends/devices/runtime/opencl_queue_driver.hpp"
#include "tests/support/device_kernels.hpp"
#include "tests/support/devices.hpp"
#include "tests/support/scratch_folder.hpp"

namespace {

using namespace starling::optimizers::devices;
using support::download_all;
using support::upload_all;

const std::vector<std::shared_ptr<device>>& real_devices() {
  static const auto& real = *new auto(support::open_each_driver(support::test_kernel_files()));
  return real;
}

std::vector<std::shared_ptr<device>> guarded_devices() {
  std::vector<std::shared_ptr<device>> all;
  for (const auto& one : real_devices())
    all.push_back(std::make_shared<support::guarded_device>(one));
  return all;
}

std::vector<float> counting(std::size_t count, float first = 0) {
  std::vector<float> values(count);
  for (auto& one : values) one = first++;
  return values;
}

launch add_one(address values, std::uint32_t count) {
  return {.kernel = {.file = "test.cl", .entry = "add_one", .threads = {64, 1, 1}},
          .blocks = {(count + 63) / 64, 1, 1},
          .arguments = {values, count}};
}

launch reverse(address values, bool has_barrier) {
  return {.kernel = {.file = "test.cl",
                     .entry = "reverse",
                     .constants = {{"HAS_BARRIER", has_barrier ? "1" : "0"}},
                     .threads = {64, 1, 1}},
          .arguments = {values}};
}

device_error error_of(const std::function<void()>& action) {
  try {
    action();
  } catch (const device_error& error) {
    return error;
  }
  FAIL("nothing was thrown");
  std::abort();
}

}  // namespace

TEST_CASE("a device rounds as the processor does (small)" * doctest::test_suite("devices")) {
  // The first triple tells a fused product from a rounded one; the second is subnormal.
  const std::vector<float> in{
      1 + 0x1p-12F, 1 + 0x1p-12F, -1, 0, 3e-39F, 0.5F, 1e-40F, 0, 7, 3, 5, 0, 0.1F, 0.7F, 0.3F, 0};
  std::vector<float> expected;
  for (std::size_t i = 0; i < in.size(); i += 4) {
    const volatile float product = in[i] * in[i + 1];
    expected.append_range(std::array{product + in[i + 2], std::fma(in[i], in[i + 1], in[i + 2]),
                                     in[i] / in[i + 1], std::sqrt(in[i])});
  }
  REQUIRE(expected[0] != expected[1]);
  for (const auto& on : guarded_devices()) {
    const auto values = upload_all(*on, in);
    const auto table = upload_all(*on, std::vector{values->first()});
    on->run(
        std::array{launch{.kernel = {.file = "test.cl", .entry = "round_off", .threads = {2, 1, 1}},
                          .blocks = {1, 1, 2},
                          .arguments = {table->first()}}});
    CHECK(download_all<float>(*on, values->first(), in.size()) == expected);
  }
}

TEST_CASE("a block's threads share memory across a barrier (small)" *
          doctest::test_suite("devices")) {
  // The test of Oclgrind sets this, and expects a race.
  const bool has_barrier = std::getenv("STARLING_TEST_REMOVE_BARRIER") == nullptr;
  auto expected = counting(64);
  std::ranges::reverse(expected);
  for (const auto& on : guarded_devices()) {
    const auto values = upload_all(*on, counting(64));
    on->run(std::array{reverse(values->first(), has_barrier)});
    CHECK(download_all<float>(*on, values->first(), 64) == expected);
  }
}

TEST_CASE("a recording runs only when it is replayed, also after the memory has grown" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::open_each_driver(support::test_kernel_files())) {
    const auto values = upload_all(*on, counting(100));
    CHECK(values->first() % 256 == 0);
    const auto twice = on->record({add_one(values->first(), 100), add_one(values->first(), 0),
                                   add_one(values->first(), 100)});
    twice->replay();
    // More than both buffers of CUDA's staging, and no multiple of them.
    const auto many = counting(3'000'001);
    const auto large = upload_all(*on, many);
    twice->replay();
    on->record({})->replay();
    CHECK(download_all<float>(*on, values->first(), 100) == counting(100, 4));
    CHECK((download_all<float>(*on, large->first(), many.size()) == many));
    CHECK(on->usage().launches == 4);
    CHECK(on->usage().bytes_uploaded == 4 * (100 + many.size()));
    CHECK(on->usage().bytes_downloaded == on->usage().bytes_uploaded);
  }
}

TEST_CASE("released memory is used again, and a lack of it does no harm" *
          doctest::test_suite("devices")) {
  for (const auto& on : real_devices()) {
    const auto before = on->usage().bytes_allocated;
    const auto first = on->allocate(1000)->first();
    CHECK(first != 0);
    CHECK(on->usage().bytes_allocated == before);
    const auto kept = upload_all(*on, counting(250));
    CHECK(kept->first() == first);
    for (const auto bytes : {on->facts().memory_bytes, ~std::uint64_t{0}}) {
      CHECK(error_of([&] { std::ignore = on->allocate(bytes); }).cause ==
            device_error::kind::out_of_memory);
    }
    CHECK(download_all<float>(*on, first, 250) == counting(250));
  }
}

TEST_CASE("a device's memory is filled in parts, and then used as one" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::open_each_driver(support::test_kernel_files())) {
    // The simulated GPU must give back the parts' chunks to make room.
    constexpr std::size_t part = std::size_t{40} << 20U;
    std::array parts{on->allocate(part), on->allocate(part)};
    on->upload(std::as_bytes(std::span<const float>(counting(8))), parts[1]->first());
    parts = {};
    const auto whole = on->allocate(3 * part);
    const auto last = whole->first() + (3 * part) - 32;
    on->upload(std::as_bytes(std::span<const float>(counting(8, 5))), last);
    CHECK(download_all<float>(*on, last, 8) == counting(8, 5));
  }
}

TEST_CASE("threads share a device" * doctest::test_suite("devices")) {
  for (const auto& on : guarded_devices()) {
    const auto work = [&](std::uint32_t size) {
      bool right = true;
      for (std::uint32_t count = size; count < 40 * size; count += size) {
        const auto values = upload_all(*on, counting(count));
        on->run(std::array{add_one(values->first(), count)});
        right = right && download_all<float>(*on, values->first(), count) == counting(count, 1);
      }
      return right;
    };
    std::array threads{std::async(std::launch::async, work, 7),
                       std::async(std::launch::async, work, 100),
                       std::async(std::launch::async, work, 999)};
    for (auto& one : threads) CHECK(one.get());
    CHECK(on->usage().bytes_allocated == 0);
  }
}

TEST_CASE("a tensor on a device is downloaded once, when it is read" *
          doctest::test_suite("devices")) {
  for (const auto& on : guarded_devices()) {
    const auto numbers = counting(64);
    const starling::messages::tensor host{std::span(numbers)};
    CHECK_FALSE(is_on(*on, host));
    const auto there = uploaded(*on, host);
    CHECK(address_of(uploaded(*on, there)) == address_of(there));
    CHECK(address_of(there.slice(16, 8)) == address_of(there) + 64);
    CHECK(on->usage().bytes_uploaded == 256);
    CHECK_FALSE(is_on(*support::idle_device(), there));

    const auto held = upload_all(*on, numbers);
    const auto made = tensor_at(*on, held, held->first(), 64, true);
    CHECK(made.all_finite());
    CHECK(on->usage().tensors_downloaded == 0);
    CHECK(made == host);
    CHECK(made == there);
    CHECK(on->usage().tensors_downloaded == 1);
  }
}

TEST_CASE("OpenCL runs a cached binary, and replaces a damaged one" *
          doctest::test_suite("devices")) {
  if (real_devices().front()->facts().driver != driver_kind::opencl) return;
  const support::scratch_folder folder;
  const auto entry_after_run = [&] {
    const auto on =
        make_queued_device(open_opencl_queue(0, folder.path()), support::test_kernel_files());
    const auto values = upload_all(*on, counting(9));
    on->run(std::array{add_one(values->first(), 9)});
    CHECK(download_all<float>(*on, values->first(), 9) == counting(9, 1));
    return std::filesystem::directory_iterator(folder.path())->path();
  };
  const auto entry = entry_after_run();
  const std::filesystem::file_time_type long_ago = last_write_time(entry) - std::chrono::hours(1);
  last_write_time(entry, long_ago);
  CHECK((last_write_time(entry_after_run()) == long_ago));
  folder.write(entry.filename(), "damaged");
  CHECK(file_size(entry_after_run()) > 100);
}

TEST_CASE("a wrong number or kernel is named" * doctest::test_suite("devices")) {
  for (const auto& on : real_devices()) {
    const auto name = on->facts().name.substr(0, on->facts().name.rfind(", by"));
    const auto wrong = error_of([&] { std::ignore = open_device(on->facts().driver, 99); });
    CHECK(wrong.cause == device_error::kind::unavailable);
    CHECK(std::string(wrong.what()).contains("no device 99\nhint: it has 0 (" + name));
    const auto text_for = [&](const char* file, const char* entry) {
      const auto error = error_of([&] { on->run(std::array{launch{.kernel = {file, entry}}}); });
      CHECK(error.cause == device_error::kind::compilation);
      return std::string(error.what());
    };
    CHECK(text_for("broken.cl", "broken").contains("undeclared_name"));
    CHECK(text_for("test.cl", "absent").contains("no such entry point"));
    CHECK(text_for("absent.cl", "any").contains("no kernel file absent.cl"));
  }
}

TEST_CASE("the guards find a write out of bounds, and new memory is NaN" *
          doctest::test_suite("devices")) {
  for (const auto& real : real_devices()) {
    std::vector<std::string> reports;
    const auto on = std::make_shared<support::guarded_device>(
        real, [&](const std::string& text) { reports.push_back(text); });
    for (const auto& [shift, count] :
         {std::pair{0U, 10U}, std::pair{0U, 11U}, std::pair{4U, 10U}}) {
      const auto values = on->allocate(40);
      CHECK(std::isnan(download_all<float>(*on, values->first(), 10).back()));
      on->run(std::array{add_one(values->first() - shift, count)});
    }
    CHECK(reports == std::vector<std::string>{"something wrote after an allocation of 40 bytes",
                                              "something wrote before an allocation of 40 bytes"});
  }
}

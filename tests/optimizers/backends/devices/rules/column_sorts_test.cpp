#include "optimizers/backends/devices/rules/column_sorts.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <set>
#include <sstream>

#include "tests/optimizers/backends/devices/rules/drawn_rows.hpp"

namespace {

using namespace drawn_rows;
using starling::aggregation::median_ranks;
using starling::aggregation::rank_range;

void check_ranks(const matrices& rows, rank_range kept) {
  CHECK(rows.device.rank_mean(kept) == rows.host.rank_mean(kept));
}

void check_nearest_and_marked(const matrices& rows) {
  const std::size_t n = rows.host.size();
  for (const std::size_t keep : {std::size_t{1}, n - n / 3, n}) {
    CHECK(rows.device.nearest_mean(median_ranks(n), keep) ==
          rows.host.nearest_mean(median_ranks(n), keep));
  }
  const tensor unmarked = rows.host.rank_mean(median_ranks(n));
  for (const std::size_t f : {n / 5, n / 2, n}) {
    CHECK(rows.device.marked_rank_mean(f, f, unmarked) ==
          rows.host.marked_rank_mean(f, f, unmarked));
  }
}

TEST_CASE("a device's means of ranks have the processor's bits, however full its network is" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    std::vector<std::size_t> counts{1, 2, 3, 4, 13, 16, 129, 256};
    // A processor that poses as a GPU would compile these networks for minutes.
    if (!on->facts().is_processor && std::getenv("STARLING_TEST_AS_GPU") == nullptr) {
      counts.append_range(std::array{17U, 49U, 50U, 56U, 100U, 128U});
    }
    for (const std::size_t n : counts) {
      for (const kind of : kinds) {
        CAPTURE(n);
        CAPTURE(of);
        const auto rows = both(on, {.rows = n, .columns = 131, .of = of});
        check_ranks(rows, median_ranks(n));
        check_ranks(rows, {.first = n / 5, .last = n - n / 5});
        check_ranks(rows, {.first = 0, .last = 1});
        check_ranks(rows, {.first = n - 1, .last = n});
      }
    }
    check_ranks(both(on, {.rows = 1000, .columns = 19}), {.first = 200, .last = 800});
  }
}

TEST_CASE("a device's means of the nearest and of marked values have the processor's bits" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    for (const std::size_t n : {1U, 2U, 8U, 13U, 100U}) {
      for (const kind of : kinds) {
        CAPTURE(n);
        CAPTURE(of);
        check_nearest_and_marked(both(on, {.rows = n, .columns = 259, .of = of}));
      }
    }
  }
}

TEST_CASE("columns that are too long for shared memory are sorted in turns" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    check_ranks(both(on, {.rows = 8200, .columns = 3, .scratch_bytes = 150'000}),
                {.first = 100, .last = 8000});
  }
}

TEST_CASE("columns are sorted alike in shared and in other memory (small)" *
          doctest::test_suite("devices")) {
  for (const auto& real : support::devices()) {
    const auto on = std::make_shared<lesser_device>(real);
    for (const std::uint32_t shared_bytes : {real->facts().shared_bytes, 16U}) {
      on->told.shared_bytes = shared_bytes;
      const auto [host, device] = both(on, {.rows = 13, .columns = 5, .scratch_bytes = 150});
      CHECK(device.nearest_mean(median_ranks(13), 9) == host.nearest_mean(median_ranks(13), 9));
    }
  }
}

/// Whether the comparators "X(low,high)…" of a kernel sort some hundred random orders.
bool sorts_its_rows(const gpu::kernel_request& kernel) {
  std::string text = kernel.constants.at("NETWORK");
  std::ranges::replace_if(text, [](char c) { return c < '0' || c > '9'; }, ' ');
  std::istringstream numbers(text);
  const std::vector places(std::istream_iterator<std::size_t>(numbers), {});
  std::vector<std::uint64_t> values(std::stoul(kernel.constants.at("ROWS")));
  random_source random(9);
  for (int order = 0; order < 200; ++order) {
    for (auto& value : values) value = random.below(1000);
    for (std::size_t i = 0; i < places.size(); i += 2) {
      auto &low = values.at(places[i]), &high = values.at(places[i + 1]);
      if (high < low) std::swap(low, high);
    }
    if (!std::ranges::is_sorted(values)) return false;
  }
  return true;
}

TEST_CASE("the medians of 1 to 300 rows need 16 kernels on a GPU, whose networks sort" *
          doctest::test_suite("devices")) {
  struct listening_device final : support::forwarding_device {
    using forwarding_device::forwarding_device;
    std::set<gpu::kernel_request> kernels;
    void observe(std::span<const gpu::launch> launches) override {
      for (const auto& one : launches) kernels.insert(one.kernel);
    }
  };
  // The guard logs the kernels for the check with NVRTC. An idle device loses its marks.
  const auto on = std::make_shared<listening_device>(
      std::make_shared<support::guarded_device>(support::idle_device(), [](const std::string&) {}));
  for (std::size_t n = 1; n <= 300; ++n) {
    CHECK(both(on, {.rows = n, .columns = 1 + n % 7}).device.rank_mean(median_ranks(n)).size() ==
          1 + n % 7);
  }
  CHECK(on->kernels.size() == 16);
  // A trimmed mean needs the whole network, and the most registers.
  std::ignore = both(on, {.rows = 128, .columns = 1}).device.rank_mean({.first = 9, .last = 119});
  for (const auto& kernel : on->kernels) {
    if (kernel.constants.contains("NETWORK")) CHECK(sorts_its_rows(kernel));
  }
}

}  // namespace

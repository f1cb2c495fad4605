#include "optimizers/backends/devices/rules/distance_sums.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/backends/devices/rules/drawn_rows.hpp"

namespace {

using namespace drawn_rows;

/// No distance is a NaN or -0, so equal ones have the same bits.
void check_distances(const matrices& rows, kind of) {
  const auto& [host, device] = rows;
  random_source random(5);
  const tensor point = row(random, host.dimension(), of);
  const auto lengths = host.squared_distances_to({});
  const auto away = host.squared_distances_to(point);
  CHECK(device.squared_distances_to({}) == lengths);
  CHECK(device.squared_distances_to(point) == away);
  CHECK(device.squared_distances() == host.squared_distances());
  CHECK(device.estimated_squared_distances() == host.estimated_squared_distances());
  CHECK(device.cosines(lengths) == host.cosines(lengths));
  CHECK(device.cosines_with(0, point, away) == host.cosines_with(0, point, away));
}

TEST_CASE("a device's distances and cosines have the processor's bits for any number of rows" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    for (const std::size_t n : {1U, 2U, 16U, 35U}) {
      for (const kind of : kinds) {
        CAPTURE(n);
        CAPTURE(of);
        check_distances(both(on, {.rows = n, .columns = 141, .of = of}), of);
      }
    }
    CHECK(on->usage().tensors_downloaded == 0);
  }
}

TEST_CASE(
    "a device's distances are right beyond one tile of rows and one stage of columns (small)" *
    doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    const auto [host, device] = both(on, {.rows = 17, .columns = 131});
    CHECK(device.squared_distances_to({}) == host.squared_distances_to({}));
    CHECK(device.squared_distances() == host.squared_distances());
    CHECK(device.estimated_squared_distances() == host.estimated_squared_distances());
  }
}

TEST_CASE("a device sums the blocks of long rows in the processor's order, also in turns" *
          doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    for (const std::size_t d : {1U, 7U, 512U, 1029U, 8192U, 8201U, 77'003U}) {
      for (const std::size_t scratch : {std::size_t{100}, std::size_t{1} << 20U}) {
        CAPTURE(d);
        CAPTURE(scratch);
        auto rows = both(on, {.rows = 3, .columns = d, .scratch_bytes = scratch});
        check_distances(rows, kind::plain);
        // Mixed rows are summed in other blocks.
        const std::array coefficients{0.25, 0.75, 0.0, 0.3, 0.3, 0.4};
        rows.host.mix(coefficients);
        rows.device.mix(coefficients);
        check_distances(rows, kind::plain);
      }
    }
  }
}

}  // namespace

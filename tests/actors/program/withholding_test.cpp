#include <numeric>

#include "tests/support/program_parts.hpp"

using namespace starling::programs;
using namespace starling::programs::testing;

TEST_CASE("merged intervals hold their values, and no total reveals a withheld cell") {
  const auto file = compiled([](graph& g) {
    const auto x = g.data("table").column("x");
    const auto cell = cast(x, element::int64);
    const auto merged = coarsen(x, cell * 0);
    g.output("lower", merged[0]);
    g.output("upper", merged[1]);
    g.output("withheld", small_cells(cell, 3, 4));
  });
  starling::messages::random_source random(1);
  for (std::size_t turn = 0; turn < 200; ++turn) {
    const std::size_t k = 2 + turn % 5;
    std::vector<double> x(k + turn);
    for (auto& one : x)
      one = std::floor(12 * std::pow(random.uniform(), static_cast<double>(1 + turn % 7)));
    const auto found =
        must_run(file, {site_with("a", {{"x", x}}, {.smallest_cell = k})}).sites[0].outputs;
    std::map<std::pair<double, double>, std::size_t> intervals;
    std::array<std::size_t, 7> hidden{}, all{};  // by row, then by column
    for (std::size_t i = 0; i < x.size(); ++i) {
      const std::pair bounds{found.at("lower").doubles[i], found.at("upper").doubles[i]};
      REQUIRE(std::clamp(x[i], bounds.first, bounds.second) == x[i]);
      ++intervals[bounds];
      const auto cell = static_cast<std::size_t>(x[i]);
      const bool withheld = found.at("withheld").doubles[cell] != 0;
      REQUIRE((withheld || static_cast<std::size_t>(std::ranges::count(x, x[i])) >= k));
      for (const auto line : {cell / 4, 3 + cell % 4}) {
        ++all[line];
        hidden[line] += withheld ? 1 : 0;
      }
    }
    for (const auto& interval : intervals) REQUIRE(interval.second >= k);
    for (std::size_t i = 0; i < all.size(); ++i)
      REQUIRE((hidden[i] == 0 || hidden[i] >= std::min(k, all[i])));
    const auto in_table = hidden[0] + hidden[1] + hidden[2];
    REQUIRE((in_table == 0 || in_table >= k));
  }
}

TEST_CASE("a mean over rows may leave, under the cell rule") {
  const auto file = compiled([](graph& g) {
    g.output("mean", mean(g.collect("own", mean(relu(g.data("table").column("x"))))));
  });
  std::vector<double> x(1201);
  std::iota(x.begin(), x.end(), 0);
  CHECK(output_of(must_run(file, {site_with("a", {{"x", x}})}), "mean")[0] == 600);
  std::iota(x.begin(), x.end(), -1198);
  CHECK(must_fail(file, {site_with("a", {{"x", x}})}).stopped == part_failure::reason::policy);
}

TEST_CASE("install rejects a component's unknown operation and wrong inputs") {
  const auto error_of = [](const std::string& operation) {
    return must_fail(compiled([&](graph& g) { peers_slot(g, "p").call(operation, {g.scalar(1)}); },
                              {{role::peers, "p", "live_peers"}}),
                     {});
  };
  CHECK(error_of("Closest").rejected == install_fault::unknown_operator);
  CHECK(error_of("Nearest").rejected == install_fault::malformed);
  CHECK(error_of("Nearest").message.find("must be int64") != std::string::npos);
}

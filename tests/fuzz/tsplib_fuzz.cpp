#include <cstddef>
#include <cstdint>
#include <string_view>

#include "optimizers/search/problems/tour_problem.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::optimizers;

/// Any text gives a problem whose distances are symmetric and not negative, or an error with its
/// line.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  static_cast<void>(parse_tour(text, "f.tour", 4));
  auto read = parse_tsplib(text, "f.tsp");
  if (!read) {
    require(!read.error().expected.empty() && read.error().offset >= 1);
    return 0;
  }
  const tour_problem problem(*std::move(read));
  for (std::size_t a = 0; a < problem.dimension() && a < 50; ++a) {
    for (std::size_t b = 0; b < a; ++b) {
      require(problem.distance(a, b) >= 0 && problem.distance(a, b) == problem.distance(b, a));
    }
  }
  static_cast<void>(problem.remarks());
  return 0;
}

#include "aggregation/kernels/sum_of_changes.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <limits>
#include <vector>

#include "messages/types/random.hpp"
#include "messages/types/tensor.hpp"
#include "tests/aggregation/kernels/every_instruction_set.hpp"

namespace {

namespace kernels = starling::aggregation::kernels;
using starling::messages::tensor;

constexpr double most = std::numeric_limits<float>::max();

TEST_CASE("a sum of changes has the bits of its definition on every instruction set") {
  starling::messages::random_source random(1);
  const kernels::in_order alone;
  const std::vector<double> factors{0.3, -1, 1e-3};
  for (const std::size_t d : {1U, 7U, 513U, 8199U}) {
    for (const double scale : {1e-42, 1.0, 3e38}) {
      std::vector<std::vector<float>> x(5, std::vector<float>(d));
      for (auto& row : x) {
        for (float& v : row) v = static_cast<float>(scale * std::clamp(random.normal(), -1.0, 1.0));
      }
      const kernels::rows all{{x[0].data(), x[1].data(), x[2].data()}, d};
      for (const auto origin : {std::span<const float>(x[3]), std::span<const float>()}) {
        std::vector<float> expected(d);
        for (std::size_t k = 0; k < d; ++k) {
          double change = 0;
          for (std::size_t i = 0; i < factors.size(); ++i) {
            // Volatile, so that the product is rounded before it is added.
            const volatile double term =
                factors[i] * (double{x[i][k]} - (origin.empty() ? 0.0 : double{origin[k]}));
            change += term;
          }
          expected[k] = static_cast<float>(std::clamp(double{x[4][k]} + change, -most, most));
        }
        for_every_instruction_set([&](const char* /*name*/) {
          tensor sum{std::span<const float>(x[4])};
          kernels::add_changes(all, factors, origin, sum.mutate(), alone);
          CHECK(sum == tensor(std::span<const float>(expected)));
        });
      }
    }
  }
}

}  // namespace

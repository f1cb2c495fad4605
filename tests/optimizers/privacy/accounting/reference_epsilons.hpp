#pragma once

#include <cstdint>
#include <fstream>
#include <vector>

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include "optimizers/privacy/accounting/gaussian_steps.hpp"
#include "tests/support/places.hpp"

namespace support {

struct reference_epsilon {
  starling::optimizers::gaussian_steps steps;
  double delta = 0;
  double pld = 0;
  double renyi = 0;
};

/// Returns the values of dp_accounting 0.6.0, rounded to six decimals; none without the test data.
inline std::vector<reference_epsilon> reference_epsilons() {
  std::ifstream file(data_folder() / "privacy" / "epsilons.json");
  if (!file) {
    MESSAGE("skipped: the test data has no privacy/epsilons.json");
    return {};
  }
  std::vector<reference_epsilon> cases;
  for (const auto& row : nlohmann::json::parse(file)) {
    const auto number = [&row](const char* key) { return row.at(key).get<double>(); };
    cases.push_back(
        {{number("noise"), number("sample_rate"), static_cast<std::uint64_t>(number("steps"))},
         number("delta"),
         number("epsilon_pld"),
         number("epsilon_rdp")});
  }
  REQUIRE(!cases.empty());
  return cases;
}

}  // namespace support

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "actors/simulator/invariants/invariant.hpp"

namespace starling::actors {

using name_counts = std::map<std::string, std::uint64_t>;

/// What one seed drew, and what came of it.
struct seed_report {
  std::uint64_t seed = 0;
  std::string topology{};  ///< Empty, like the other descriptions, where its process died or hung.
  std::vector<std::string> features{};
  std::vector<std::string> faults{};
  name_counts redraws{};
  std::string outcome{};  ///< Why the run stopped, on the first process that ended.
  std::string trace{};
  invariant_checks checks{};

  [[nodiscard]] bool failed() const { return !checks.violations.empty(); }

  static auto saved_fields(auto& self) {
    return std::tie(self.seed, self.topology, self.features, self.faults, self.redraws,
                    self.outcome, self.trace, self.checks);
  }
};

/// The reports of many seeds, added up.
struct simulation_summary {
  static constexpr std::size_t failures_kept_max = 100;
  struct coverage {
    std::uint64_t seeds = 0;  ///< In which the invariant was put to the test at least once.
    std::uint64_t checks = 0;
    std::uint64_t failed = 0;  ///< Seeds.
  };

  std::uint64_t seeds = 0;
  std::uint64_t failed = 0;
  // In how many seeds each occurred.
  name_counts topologies{};
  name_counts features{};
  name_counts faults{};
  name_counts outcomes{};
  name_counts redraws{};                                      ///< Rejected draws, by reason.
  std::array<coverage, invariant_names.size()> invariants{};  ///< By invariant.
  std::vector<seed_report> failures{};                        ///< The first ones.

  void add(const seed_report& report);
};

}  // namespace starling::actors

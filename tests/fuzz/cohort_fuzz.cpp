#include <cstdint>
#include <stdexcept>
#include <string>

#include "optimizers/datasets/columns/cohort.hpp"
#include "tests/fuzz/require.hpp"

/// Any expression is rejected with a sentence, or as a filter accounts for every row.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::optimizers;
  const std::string text(reinterpret_cast<const char*>(data), size);  // NOLINT
  static const auto table =
      *column_table::from_columns("rows", {{"x", {50.0, -1.0, 1e300}},
                                           {"g", {}, {"a", "", "b"}},
                                           {"d", {}, {"2024-02-29", "1.2.2003", ""}}});
  try {
    cohort_reading reading{"north", size % 2 == 0};
    const auto read =
        read_cohort(cohort::parse("y", {"y", text}, {"x", "-1"}), table, {{"y"}}, reading);
    require(read.columns[0].size() + reading.excluded_lines.size() == 3);
  } catch (const std::invalid_argument& error) {
    require(*error.what() != '\0');
  }
  return 0;
}

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string_view>

#include "optimizers/programs/statistics/predict.hpp"
#include "tests/fuzz/require.hpp"

/// Any text is rejected with a sentence, or is a model that has a row for each row of a table. Its
/// options reach the readers of formulas and levels.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  static const auto table = *starling::optimizers::column_table::from_columns(
      "new", {{"age", {50.0, -1.0}}, {"weight", {70.0, 1e300}}, {"arm", {}, {"a", "b"}}});
  try {
    const auto fitted = starling::programs::read_results(text);
    require(starling::programs::predict_rows(fitted, table).table.rows.size() == 2);
  } catch (const std::invalid_argument& error) {
    require(*error.what() != '\0');
  }
  return 0;
}

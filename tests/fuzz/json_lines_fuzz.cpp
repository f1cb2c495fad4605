#include <cstddef>
#include <cstdint>
#include <string_view>

#include "optimizers/core/data/table_records.hpp"
#include "optimizers/datasets/formats/json_lines.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::optimizers;

/// Any bytes give rows with one field for each column, or an error with a reason.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  const auto read = convert_json_lines(text, {1U << 20U, 1'000});
  if (!read) {
    require(!read.error().expected.empty());
    return 0;
  }
  table_records rows(read->text, ',');
  for (auto more = rows.next(); !more || *more; more = rows.next()) {
    require(more && rows.columns() == read->names.size());
  }
  return 0;
}

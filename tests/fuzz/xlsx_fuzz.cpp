#include <cstddef>
#include <cstdint>
#include <string>

#include "optimizers/datasets/formats/xlsx.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/optimizers/datasets/formats/written_workbook.hpp"

using namespace starling::optimizers;

/// Any bytes, as a whole workbook or as the rows of a sheet, give a text within the limit or an
/// error with a reason.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr conversion_options limits{1U << 20U, 1'000};
  const std::string bytes(reinterpret_cast<const char*>(data), size);  // NOLINT
  const auto read =
      convert_xlsx(bytes.starts_with("PK") ? bytes : written::workbook(bytes), "", limits);
  require(read ? !read->text.empty() && read->text.size() <= limits.bytes_max
               : !read.error().expected.empty());
  return 0;
}

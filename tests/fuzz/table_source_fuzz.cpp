#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>

#include "optimizers/datasets/columns/mapped_source.hpp"
#include "optimizers/datasets/columns/table_check.hpp"
#include "optimizers/datasets/sources/parquet_footer.hpp"
#include "optimizers/datasets/sources/sas_checks.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::optimizers;

namespace {

template <class Error>
void passes_or_says_why(const std::function<void()>& reading) {
  try {
    reading();
  } catch (const Error& error) {
    require(*error.what() != '\0');
  }
}

shared_source small_source() {
  std::vector<typed_column> columns(2);
  columns[0].labels = {{"1", "yes"}, {"2", "no"}};
  for (const double code : {1.0, 2.0, 1e300}) columns[0].add(code);
  for (const auto* text : {"5 mg", "", "1.2.2003"}) columns[1].add_text(text);
  const auto source = std::make_shared<stored_source>();
  source->names = {"a", "b"};
  source->all = finished_columns(std::move(columns), 3);
  return source;
}

}  // namespace

/// Any bytes are rejected with a sentence or read, as a dictionary, as a mapping, and as the parts
/// of Parquet and SAS files that no library reads.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);  // NOLINT
  passes_or_says_why<dictionary_error>([&] {
    const auto variables = parse_dictionary(bytes);
    require(parse_dictionary(to_text(variables)).size() == variables.size());
    static_cast<void>(check_table(*column_table::from_source(small_source(), {}), variables));
  });
  passes_or_says_why<std::invalid_argument>([&] {
    const auto source = mapped(small_source(), parse_mapping(bytes));
    for (const auto& column : source->read(first_positions(source->names.size())).columns)
      require(column->size() == 3);
  });
  passes_or_says_why<std::runtime_error>([&] {
    const auto footer = bytes.substr(bytes.rfind('\xff') + 1);  // the pages come before this mark
    if (read_parquet_footer(footer).has_old_lz4) static_cast<void>(without_old_lz4(bytes, footer));
  });
  const file_reader part = [&](std::uint64_t offset, std::uint64_t count) {
    return offset < size ? bytes.substr(offset, count) : "";
  };
  passes_or_says_why<std::runtime_error>([&] { static_cast<void>(read_sas_rows(part)); });
  passes_or_says_why<std::runtime_error>([&] { require_one_sas_member(part); });
  return 0;
}

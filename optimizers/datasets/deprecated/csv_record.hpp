#pragma once

#include <iterator>
#include <streambuf>
#include <string>

#include "optimizers/core/data/table_records.hpp"

namespace starling::optimizers {

/// Deprecated: `table_records` with commas, under the name that the first release had for it.
class csv_records {
 public:
  using fault = table_fault;

  /// Reads all of `source`; skips a byte order mark.
  explicit csv_records(std::streambuf& source)
      : text_(std::istreambuf_iterator<char>(&source), {}),
        records_(text_, ',', {.offset = text_.starts_with("\xef\xbb\xbf") ? 3U : 0U}) {}
  csv_records(const csv_records&) = delete;
  csv_records& operator=(const csv_records&) = delete;

  messages::result<bool, fault> next() { return records_.next(); }
  [[nodiscard]] std::size_t columns() const { return records_.columns(); }
  [[nodiscard]] std::string_view field(std::size_t column) const { return records_.field(column); }
  [[nodiscard]] std::uint64_t line() const { return records_.line(); }

 private:
  std::string text_;
  table_records records_;
};

}  // namespace starling::optimizers

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "messages/types/run_cause.hpp"

namespace starling::optimizers {

/// Bytes of a table's text, unpacked.
inline constexpr std::uint64_t table_bytes_max = std::uint64_t{1} << 32U;
inline constexpr std::size_t table_columns_max = 100'000;
/// Bytes of one record, quotes and line ends included.
inline constexpr std::size_t table_record_bytes_max = std::size_t{1} << 22U;

/// What is wrong with a table, and on which line.
struct table_fault {
  std::uint64_t line = 0;  ///< From 1; 0: the table as a whole.
  std::string expected;
  std::string found;
  attribution why{run_cause::bad_data};
};

/// Where in a text a record begins.
struct table_place {
  std::size_t offset = 0;
  std::uint64_t line = 1;
};

/// Takes the text of a table apart, one record after the other.
///
/// A line ends with LF, CR or both. A field in "quotes" may hold separators, line ends and "" for a
/// quote. Blanks and NULs around a field are no part of it. A record without a filled field is
/// skipped, unless it has `empty_columns_min` of them. Empty lines at the end never count.
class table_records {
 public:
  /// `text` must outlive it. A separator ' ' stands for any number of blanks and tabs.
  table_records(std::string_view text, char separator, table_place from = {},
                std::size_t empty_columns_min = 0);

  /// Moves to the next record; false at the end of the table.
  messages::result<bool, table_fault> next();

  [[nodiscard]] std::size_t columns() const { return fields_.size(); }
  /// Valid until `next`.
  [[nodiscard]] std::string_view field(std::size_t column) const { return fields_[column]; }
  [[nodiscard]] std::uint64_t line() const { return place_.line; }
  /// Where the record begins.
  [[nodiscard]] table_place place() const { return place_; }
  /// Where the next one does.
  [[nodiscard]] table_place end() const { return {at_, line_}; }

 private:
  std::optional<table_fault> read_record();
  std::optional<table_fault> read_quoted();
  void read_plain();
  void skip_blanks();
  bool end_line();
  [[nodiscard]] bool blank(char c) const {
    return (c == ' ' || c == '\t' || c == '\0') && (separator_ == ' ' || c != separator_);
  }
  [[nodiscard]] table_fault fault(std::string expected, std::string found) const;

  std::string_view text_;
  char separator_;
  std::size_t empty_columns_min_;
  std::size_t filled_end_;
  std::array<bool, 256> ends_field_{};  ///< By byte.
  table_place place_;
  std::size_t at_;      ///< Where reading is.
  std::uint64_t line_;  ///< The same, in lines.
  std::vector<std::string_view> fields_;
  std::deque<std::string> unquoted_;  ///< Fields with "" in them: `fields_` points here.
};

}  // namespace starling::optimizers

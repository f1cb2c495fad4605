#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/table_records.hpp"
#include "optimizers/datasets/formats/converted_table.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// How a table is written.
struct table_dialect {
  char separator = ',';
  char decimal = '.';
  bool header = true;
  std::size_t header_rows = 1;     ///< More where units or names of groups stand above, too.
  std::vector<std::string> names;  ///< Of the columns; by number, from 1, where no header is.
  table_place rows;                ///< Where the first row of data begins.
  bool empty_rows = false;         ///< Whether rows count that have separators and nothing else.
  std::size_t rows_end = std::string_view::npos;  ///< The offset of a footer.
  std::vector<std::string> units{};    ///< By column: what the other rows of the header say.
  std::vector<std::string> remarks{};  ///< On the lines that are not data.
  bool may_have_total = true;
  reader_version reader{};
};

/// Finds out what `options` do not say, from the first rows; the decimal sign from as many as it
/// takes. Lines above the table that fill one field at most are skipped.
///
/// Errors: where two ways to read the table fit alike, the line and the key that decides.
messages::result<table_dialect, table_fault> find_dialect(std::string_view text,
                                                          const starling::dataset::csv& options);

/// A table of any format as delimited text in UTF-8.
struct table_text {
  std::string text;
  std::string encoding;
  starling::dataset::csv options;    ///< The user's, with what the format settles.
  std::string format{};              ///< Empty where the file is delimited text itself.
  std::vector<std::string> names{};  ///< Of the columns, where the format keeps them apart.
  std::vector<std::string> remarks{};
  bool is_typed = false;                  ///< Its source has no totals, titles or footers.
  std::vector<std::string> categories{};  ///< The columns that a dictionary declares as such.
  attributions causes{};                  ///< Of `remarks`.
};

/// Recognises the format by the bytes, never by the name of the file.
///
/// Errors: as of `decode_text`, `convert_json_lines` and `convert_xlsx`.
messages::result<table_text, table_fault> open_stored_table(std::string bytes,
                                                            const starling::dataset::csv& options);
/// The same with its mapping, its dictionary and its derived columns, if it has any.
messages::result<table_text, table_fault> open_table(std::string bytes,
                                                     const starling::dataset::csv& options);

/// `find_dialect` for any format. `options`: those of `table`, or changed ones.
messages::result<table_dialect, table_fault> dialect_of(const table_text& table,
                                                        const starling::dataset::csv& options);

}  // namespace starling::optimizers

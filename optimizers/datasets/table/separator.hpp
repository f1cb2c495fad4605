#pragma once

#include <string_view>
#include <vector>

#include "messages/types/reader_version.hpp"
#include "messages/types/result.hpp"
#include "optimizers/core/data/table_records.hpp"

namespace starling::optimizers {

/// The first records of a table.
struct table_sample {
  struct record {
    table_place place;
    std::vector<std::string> fields;
    [[nodiscard]] std::size_t filled() const;
  };
  std::vector<record> records;
  std::size_t width = 0;  ///< How many columns most of them have.
};

/// Up to a hundred records, fewer of long ones. Ends where the text breaks its own rules.
table_sample look_at(std::string_view text, char separator, table_place from);

/// What parts the columns: the sign that gives most records the same number of columns, and the
/// most numbers in them.
///
/// Errors: two signs fit alike.
messages::result<char, table_fault> find_separator(std::string_view text, table_place from,
                                                   reader_version reader = {});

}  // namespace starling::optimizers

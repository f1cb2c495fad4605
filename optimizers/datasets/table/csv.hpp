#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/table_records.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// A table as people, spreadsheets and programs write it, gzipped or not: classes or real targets
/// in one column, numbers and words in the others. What the options do not say is found out, and
/// said in `remarks`; what is ambiguous is refused with the key that decides.
///
/// Memory: the text until it is read, 4 bytes for each cell, 4 bytes for each input of an example.
messages::result<data_split, data_error> load_csv(const starling::dataset::csv& options,
                                                  std::uint64_t seed);

/// The same for the bytes of an unpacked file. Both have the rules of readers 1 and 2 only.
messages::result<data_split, data_error> read_csv(std::string bytes,
                                                  const starling::dataset::csv& options,
                                                  std::uint64_t seed);

/// One site's part of a table that several have together.
struct site_table {
  data_split examples;
  std::vector<std::string> constants{};  ///< "sex=f": left out here, as all rows have that word.
  bool label_is_guessed = false;         ///< Neither the user nor its name made it the label.
  bool ends_in_total = false;            ///< The last row adds up the others and is no example.
};

/// As `read_csv`, but all rows may have the same class: other sites have the others.
messages::result<site_table, data_error> read_site_table(std::string bytes,
                                                         const starling::dataset::csv& options,
                                                         std::uint64_t seed);

}  // namespace starling::optimizers

#pragma once

#include <map>
#include <string>
#include <vector>

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/datasets/dictionary/dictionary.hpp"

namespace starling::optimizers {

/// One way in which a table differs from a dictionary. It quotes cells, so it stays at the site.
struct mismatch {
  attribution why;  ///< Its subject is the variable.
  std::string text;
  std::size_t rows = 0;  ///< That have it; 0: it is one of the table's header or mapping.
  std::map<std::string, std::size_t> values{};  ///< The first different ones, with their rows.

  /// Whether a run can go on with it, after a warning.
  [[nodiscard]] bool is_warning() const;
};

/// The request that reads a variable as its type says.
column_request request_for(const starling::dataset::variable& declared);

/// Every mismatch, in the order of the variables. Without `with_rows`, no cell is read.
/// Errors: the table cannot be read.
messages::result<std::vector<mismatch>, data_error> check_table(const column_table& table,
                                                                const dictionary& variables,
                                                                bool with_rows = true);

}  // namespace starling::optimizers

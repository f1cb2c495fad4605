#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/datasets/table/table_values.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// A column with more different words names its rows, and says nothing of their kind.
inline constexpr std::size_t category_words_max = 100;

/// What is learned from what.
struct column_roles {
  std::size_t label = 0;            ///< In `table_values::columns`.
  std::vector<std::size_t> inputs;  ///< The same, ascending.
  std::vector<std::string> remarks;
  std::vector<std::string> constants{};  ///< "sex=f": left out, as all rows have that word.
};

enum class table_scope : unsigned char {
  whole,
  site,  ///< Other sites have further rows, so one class is enough.
};

/// Words and classes that fewer rows have are not told: one row's own word would give it away.
inline constexpr std::size_t told_rows_min = 3;

/// Leaves out what only names or counts the rows, and what is the same in all; unless the user
/// chose it. The label is the last column, where the user names none and it can be one.
///
/// Errors: nothing is left to learn from; a label with hardly a row for each of its classes.
messages::result<column_roles, table_fault> assign_roles(const table_values& table,
                                                         const column_choice& choice,
                                                         bool regression,
                                                         table_scope scope = table_scope::whole);

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/typed_schema.hpp"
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
  std::vector<column_use> uses{};        ///< Shape: that of `table_values::columns`.
};

enum class table_scope : unsigned char {
  whole,
  site,  ///< Other sites have further rows, so one class is enough.
};

/// Words and classes that fewer rows have are not told: one row's own word would give it away.
inline constexpr std::size_t told_rows_min = 3;

/// A label with no more different numbers than this has classes, unless the user says otherwise.
inline constexpr std::size_t classes_without_doubt = 10;

/// id, row_id, customerId, StudentID, index, or no name at all, which is how an index is written;
/// "Unnamed: 0" once it was read and written again.
bool is_named_like_key(std::string_view name);
/// patient_id or subject, but not an index.
bool is_named_like_group(std::string_view name);

/// Leaves out what only names or counts the rows, and what is the same in all; unless the user
/// chose it. The label is the last column, where the user names none and it can be one.
///
/// Errors: nothing is left to learn from; a label with hardly a row for each of its classes.
messages::result<column_roles, table_fault> assign_roles(const table_values& table,
                                                         const column_choice& choice,
                                                         bool regression,
                                                         table_scope scope = table_scope::whole);

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <variant>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/number_type.hpp"

namespace starling::optimizers {

/// Which numbers an array may hold, each as a 32-bit float.
enum class array_values : unsigned char { finite, any };

/// Numbers in rows and columns, as a file has them.
struct stored_array {
  std::string file;                ///< Its name in errors.
  std::vector<std::size_t> shape;  ///< Empty for a single number.
  std::vector<float> values;       ///< The last index runs fastest, whatever the file's order is.
  std::uint64_t data_offset = 0;   ///< Where the numbers begin in the file.
  number_type type;                ///< Of the numbers there.
  /// Of an array of text: its words, sorted; `values` are positions in here.
  std::vector<std::string> words{};
};

/// An error about the array as a whole, which shows its shape.
data_error wrong_shape(const stored_array& array, std::string expected);

/// n inputs (n × anything, taken flat) and their labels as one data set.
///
/// Labels are n whole numbers or words, in a row or a column, or n × classes with a single 1 for
/// each example; for `regression` n numbers. `number_classes` has not seen them yet.
/// Errors: data_error that names the array that does not fit.
messages::result<dataset, data_error> examples_of(stored_array inputs, stored_array labels,
                                                  bool regression);

/// Numbers the classes of data sets that belong together, all alike, and names them.
///
/// Labels that count from 0 stay as they are; others become 0, 1, 2 … in their order.
/// Errors: more than `classes_max` of them.
messages::result<std::monostate, data_error> number_classes(std::initializer_list<dataset*> sets);

}  // namespace starling::optimizers

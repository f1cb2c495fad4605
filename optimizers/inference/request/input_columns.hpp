#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "optimizers/core/data/table_schema.hpp"

namespace starling::optimizers {

/// The columns of a table, as far as the names of a model's inputs show them.
struct input_columns {
  std::vector<std::string> names;  ///< In the order of the inputs.
  /// The positions of the inputs that are 0 or 1: a category, or the mark of a missing value.
  std::vector<std::size_t> indicators;
  /// False if an input such as "a=b" or "a missing" may as well be a numeric column of that name.
  bool certain = true;
};

/// `inputs`: as in `table_schema`, such as "age", "age missing", "sex=f", "sex=m".
input_columns columns_of_inputs(const std::vector<std::string>& inputs);
/// The same, and certain with a typed schema.
input_columns columns_of_schema(const table_schema& schema);

}  // namespace starling::optimizers

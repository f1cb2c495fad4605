#pragma once

#include <cstddef>
#include <cstdint>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/data_options.hpp"
#include "optimizers/datasets/declared/declared_table.hpp"

namespace starling::optimizers {

struct declared_load_options {
  declared_schema schema{};
  /// Arrays without declared classes have the labels from 0 to one less than this.
  std::size_t numbered_classes = 10;
  bool needs_test_files = false;  ///< Data whose test set would be drawn from the rows are refused.
  std::uint64_t seed = 0;
};

/// Loads data so that one more row changes one example, and nothing else in the result but remarks.
///
/// Unsigned 8-bit inputs are divided by 255, and other arrays are not scaled. The classes of
/// pictures are the declared ones, or else the names of the folders, empty ones included.
///
/// Errors: as of `load` and `read_declared_table`; text; a scale that is fitted to the rows; a
///         label that is not among the numbered classes.
messages::result<data_split, data_error> load_declared(const starling::dataset::options& data,
                                                       const declared_load_options& options);

}  // namespace starling::optimizers

#pragma once

#include "optimizers/datasets/table/dialect.hpp"

namespace starling::optimizers {

/// Applies the mapping, the dictionary and the derived columns of `stored.options`, for a reader of
/// training or prediction. Without a `dialect`, `stored.text` has the bytes of a file of any
/// format.
messages::result<table_text, table_fault> prepare_table(table_text stored,
                                                        const table_dialect* dialect);

}  // namespace starling::optimizers

#pragma once

#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/datasets/sources/typed_source.hpp"

namespace starling::optimizers {

/// A source under the names of a mapping. Each variable takes the place of its column, or else
/// follows the others. One whose column is not there is left out, with a remark.
///
/// Throws: std::invalid_argument if the table then has a column of that variable's name, which the
/// mapping would leave unconverted.
shared_source mapped(shared_source source, table_mapping mapping);

}  // namespace starling::optimizers

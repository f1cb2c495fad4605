#pragma once

#include "optimizers/core/model_files/input_range.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"

namespace starling::optimizers {

struct found_reader {
  reader_version version{};   ///< Unspecified: it makes no difference for this table.
  std::string column{};       ///< One that depends on the reader; empty: the table's layout.
  bool is_ambiguous = false;  ///< It makes a difference, and nothing shows which one is right.
};

/// Finds the reader of a model that records none, from one table as readers 1 and 2 give it. A
/// reading that has failed is null.
found_reader find_model_reader(const table_schema& schema, const input_range& range,
                               const dataset* v1, const dataset* v2,
                               const std::vector<held_out_split>& splits);

}  // namespace starling::optimizers

#pragma once

#include "optimizers/datasets/sources/typed_source.hpp"
#include "optimizers/datasets/table/dialect.hpp"

namespace starling::optimizers {

/// Delimited text, JSON Lines or a sheet as a source. Its `read` throws `text_fault`.
/// `may_have_total`: a last row that adds up the others is no data.
shared_source source_of_text(table_text table, table_dialect dialect, bool may_have_total);

struct text_fault : std::runtime_error {
  explicit text_fault(table_fault what) : runtime_error(what.expected), fault(std::move(what)) {}

  table_fault fault;
};

}  // namespace starling::optimizers

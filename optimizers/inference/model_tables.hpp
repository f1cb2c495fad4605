#pragma once

#include <string>
#include <vector>

#include "optimizers/inference/model_examples.hpp"

namespace starling::optimizers {

/// Whether the file of that name, a ZIP archive, is a workbook.
bool is_workbook_file(const std::string& name);

/// Reads the table of `from`. For a model of sentences the examples are tokens and their classes
/// the table's own; for any other they are preprocessed. A table that cannot be read as it stands
/// is tried again with the separator, decimal sign, header, encoding and sheet that training was
/// given. `factors`: those that `from` names.
messages::result<model_examples, data_error> read_model_table(
    const trained_model& model, const examples_source& from, const column_factors& factors,
    const std::vector<held_out_split>& splits);

}  // namespace starling::optimizers

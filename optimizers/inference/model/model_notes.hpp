#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/table_schema.hpp"
#include "optimizers/core/model_files/input_range.hpp"
#include "optimizers/core/model_files/model_metadata.hpp"
#include "optimizers/datasets/text/byte_pairs.hpp"
#include "optimizers/inference/inputs/unit_factors.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// The preprocessing that `notes_on_data` does not know: `unit_factors`, `site_factors`, `site`,
/// `input_min` and `input_max`. What does not apply is left out.
model_metadata notes_on_inputs(const unit_factors& units, const input_range& range);

/// `table_separator`, `table_decimal`, `table_header`, `table_encoding` and `table_sheet`, where
/// the swarm file has set them.
model_metadata notes_on_table_format(const starling::dataset::options& data);

/// The same, read back, with what `notes_on_data` has written.
struct model_notes {
  std::optional<starling::model::activation> activation;  ///< Nothing: the file does not say it.
  std::optional<bool> classes;                            ///< Whether the output is softmax.
  std::vector<std::string> stack;                         ///< Empty: fully connected layers.
  std::vector<std::size_t> shape;                         ///< Empty: nobody has said.
  std::vector<token_pair> token_pairs;                    ///< Empty: tokens are bytes.
  table_schema schema;
  unit_factors units{};
  input_range range{};
  std::optional<decision_threshold> threshold{};
  starling::dataset::csv table_format{};
  std::shared_ptr<const bpe_tokenizer> tokenizer{};  ///< Instead of `token_pairs`.
};

/// Errors: one sentence where a value is not what it should be, or has another length than the
///         model has inputs.
messages::result<model_notes, std::string> read_model_notes(const model_metadata& metadata,
                                                            std::size_t inputs);

}  // namespace starling::optimizers

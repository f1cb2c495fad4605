#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "messages/types/tensor.hpp"
#include "optimizers/core/data/table_schema.hpp"
#include "optimizers/core/model_files/input_range.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/core/models/predictor.hpp"
#include "optimizers/datasets/text/byte_pairs.hpp"
#include "optimizers/inference/inputs/unit_factors.hpp"

namespace starling::optimizers {

/// By the name of a site, or "" for the run's only table: its mapping; null where it has none.
using site_mappings = std::map<std::string, std::shared_ptr<const std::vector<mapped_variable>>>;

/// A model that a run has left, ready to be asked.
struct trained_model {
  std::shared_ptr<const optimizers::model> network;
  std::shared_ptr<const predictor> answers;  ///< The same object.
  messages::tensor parameters;               ///< In the network's order.
  /// What it learned from. Classes always have names: their numbers where nobody has named them;
  /// there may be fewer than outputs.
  table_schema schema;
  byte_pairs words{};                ///< Of a text: its tokens.
  std::vector<std::string> remarks;  ///< What was assumed because the file does not say it.
  bool reads_sentences = false;      ///< It says one thing of a whole text.
  bool wants_planes = false;         ///< Colour pictures come channel after channel.
  unit_factors units{};
  input_range range{};
  std::optional<decision_threshold> threshold{};  ///< Nothing: the likeliest class is predicted.
  std::vector<std::string> warnings{};            ///< Reasons to doubt the file, such as no hash.
  std::filesystem::path folder{};                 ///< Where its safetensors file is, if it has one.
  /// How the training table was written, as far as its swarm file had to say it.
  starling::dataset::csv table_format{};
  std::string privacy{};         ///< What its file says of differential privacy; empty: nothing.
  std::size_t answer_width = 1;  ///< See `predictions::width`.
  site_mappings mappings{};      ///< Of the tables that were read where the model was saved.
};

}  // namespace starling::optimizers

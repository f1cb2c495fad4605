#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "messages/types/tensor.hpp"
#include "optimizers/datasets/schema/table_schema.hpp"
#include "optimizers/datasets/text/byte_pairs.hpp"
#include "optimizers/inference/inputs/input_range.hpp"
#include "optimizers/inference/inputs/unit_factors.hpp"
#include "optimizers/models/model.hpp"
#include "optimizers/models/predictor.hpp"

namespace starling::deploy {

struct safetensors_model;

/// A model that a run has left, ready to be asked.
struct trained_model {
  std::shared_ptr<const optimizers::model> network;
  std::shared_ptr<const optimizers::predictor> answers;  ///< The same object.
  messages::tensor parameters;                           ///< In the network's order.
  /// What it learned from. Classes always have names: their numbers where nobody has named them;
  /// there may be fewer than outputs.
  optimizers::table_schema schema;
  optimizers::byte_pairs words{};    ///< Of a text: its tokens.
  std::vector<std::string> remarks;  ///< What was assumed because the file does not say it.
  bool reads_sentences = false;      ///< It says one thing of a whole text.
  bool wants_planes = false;         ///< Colour pictures come channel after channel.
  unit_factors units{};
  input_range range{};
  std::optional<optimizers::decision_threshold>
      threshold{};                      ///< Nothing: the likeliest class is predicted.
  std::vector<std::string> warnings{};  ///< Reasons to doubt the file, such as no hash.
  std::filesystem::path folder{};       ///< Where its safetensors file is, if it has one.
  /// How the training table was written, as far as its swarm file had to say it.
  dataset::csv table_format{};
};

/// Builds a program's own model again. `section`: the `model` section of its swarm file; empty
/// where the file has none. `like` has the sizes and names of the training data, and one example of
/// zeros. Returns null to leave the file to the library's own kinds.
using model_factory = std::function<std::shared_ptr<const optimizers::model>(
    const std::string& section, const optimizers::dataset& like)>;

/// Builds the network anew from the shapes of its tensors and what the file says beside them.
/// `folder`: where the file is, and its embedder if it has one.
///
/// Errors: one sentence where the tensors are not those of the layers, hold numbers that are not
///         finite, or do not fit what the file says of them.
messages::result<trained_model, std::string> to_trained_model(
    const safetensors_model& file, const std::filesystem::path& folder = {},
    const model_factory& own = {});

/// `path`: a run's folder, or its model.safetensors. Errors: as above, with the file's name; its
/// hashes do not match.
messages::result<trained_model, std::string> read_trained_model(const std::filesystem::path& path,
                                                                const model_factory& own = {});

/// The same file for a model that is there already, of the program's own as well: its parameters
/// in the model's order. Adapters that the file has not are as they begin.
///
/// Errors: as above; the file has other tensors than the model has blocks.
messages::result<messages::tensor, std::string> read_parameters(const std::filesystem::path& path,
                                                                const optimizers::model& of);

/// What to know before training continues from that file on `data`: it has no hash, was trained on
/// other inputs or classes, or `data` lie far outside its training range.
/// Empty for a file that `read_parameters` rejects.
std::vector<std::string> warnings_on_start(const std::filesystem::path& path,
                                           const optimizers::data_split& data);

}  // namespace starling::deploy

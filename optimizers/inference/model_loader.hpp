#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "messages/types/tensor.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::optimizers {

struct safetensors_model;

/// Builds a program's own model again. `section`: the `model` section of its swarm file; empty
/// where the file has none. `like` has the sizes and names of the training data, and one example of
/// zeros. Returns null to leave the file to the library's own kinds.
using model_factory = std::function<std::shared_ptr<const optimizers::model>(
    const std::string& section, const dataset& like)>;

/// Builds the network anew from the shapes of its tensors and what the file says beside them.
/// `folder`: where the file is, and its embedder if it has one.
///
/// Errors: one sentence where the tensors are not those of the layers, hold numbers that are not
///         finite, or do not fit what the file says of them.
messages::result<trained_model, std::string> to_trained_model(
    const safetensors_model& file, const std::filesystem::path& folder = {},
    const model_factory& own = {});

/// `path`: a run's folder, a Hugging Face folder of GPT-2, the model.safetensors of either, or a
/// checkpoint.
/// Errors: as above, with the file's name; its hashes do not match.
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
                                           const data_split& data);

}  // namespace starling::optimizers

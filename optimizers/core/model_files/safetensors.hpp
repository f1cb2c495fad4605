#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "messages/types/tensor.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/layers/parameter_block.hpp"

/// The safetensors format: 8 bytes header length (little-endian), a JSON header padded with spaces
/// to a multiple of 8, then the tensors, little-endian, one after the other without gaps.
namespace starling::optimizers {

/// A model as a safetensors file holds it.
struct safetensors_model {
  std::map<std::string, std::string> metadata;
  std::vector<parameter_block> layout;  ///< Tiles `parameters`, ascending by offset.
  messages::tensor parameters;
  std::vector<std::string> warnings{};  ///< What could not be checked, and what was ignored.
};

/// The bytes of a file with one F32 tensor per block of `layout`. A layout that does not tile the
/// parameters exactly, by distinct names, is set aside for a single tensor named "parameters". The
/// metadata get the hashes of model_hashes.hpp.
std::string to_safetensors(std::span<const float> parameters,
                           const std::vector<parameter_block>& layout,
                           const std::map<std::string, std::string>& metadata);

/// What whoever uses the model has to know of its data: `target`, the name of what is predicted;
/// the others each as a JSON array or number: `inputs` and `classes` by name; `input_offset` and
/// `input_factor`, by which x became (x - offset) * factor; `input_missing`, what stood for a
/// missing x before that; `target_offset` and `target_factor` the same for a number that it
/// answers; `positive_class` and `decision_threshold`. What does not apply is left out.
std::map<std::string, std::string> notes_on_data(const data_split& data);

/// Whether the bytes begin as a safetensors file does, whatever else is wrong with them.
bool has_safetensors_header(std::string_view bytes);

/// Any bytes give a model or one sentence that says why not: header ≤ 100 MB, offsets that tile the
/// rest of the file, hashes that match. F16, BF16 and F64 become float32; integer tensors are
/// ignored. The hashes are not among the metadata of the result.
messages::result<safetensors_model, std::string> from_safetensors(std::string_view bytes);

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "messages/types/tensor.hpp"
#include "optimizers/networks/pretrained/gpt2_layout.hpp"

namespace starling::optimizers {

inline constexpr std::size_t weight_files_max = 4'096;

/// Returns the files that a model.safetensors.index.json names.
///
/// Errors: it names none, too many, or one that is not directly in its folder.
messages::result<std::set<std::string>, std::string> parse_weight_index(std::string_view text);

/// Reads model.safetensors, or the files of its index, tensor by tensor, as float32. Adapters
/// start as they do in a new model, so they change nothing. `layout` is that of `of`.
///
/// Errors: one sentence that names the file or the tensor. Nothing of the model's size is allocated
///         before the headers have shown that all tensors are there.
messages::result<messages::tensor, std::string> read_gpt2_weights(
    const std::filesystem::path& folder, const model& of, const gpt2_layout& layout);

/// The same for those tensors only for which `place_of` returns room. Throws: std::runtime_error.
void read_gpt2_tensors(const std::filesystem::path& folder, const gpt2_layout& layout,
                       const std::function<std::span<float>(const parameter_block&)>& place_of);

/// Returns a hash of the first numbers of every tensor: enough to tell two trained models apart,
/// and the same however the tensors are named and sharded. Empty where they cannot be read.
std::string gpt2_weights_fingerprint(const std::filesystem::path& folder);

}  // namespace starling::optimizers

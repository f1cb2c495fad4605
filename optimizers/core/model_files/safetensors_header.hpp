#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::optimizers {

/// A file begins with the length of its JSON header, in so many bytes, little-endian.
inline constexpr std::size_t safetensors_length_bytes = 8;
inline constexpr std::size_t safetensors_header_bytes_max = 100'000'000;

/// A tensor as the header describes it.
struct stored_tensor {
  std::string name;
  std::string dtype;
  std::vector<std::size_t> shape;
  std::size_t begin = 0;  ///< Byte offsets behind the header.
  std::size_t end = 0;

  [[nodiscard]] bool is_real() const { return dtype.find('F') != std::string::npos; }
};

/// The table of contents of a safetensors file.
struct safetensors_header {
  std::map<std::string, std::string> metadata;
  std::vector<stored_tensor> tensors;  ///< Ascending by offset; they tile the rest of the file.
  std::size_t data_offset = 0;         ///< Where the header ends.
};

/// The product of the shape; none where it exceeds `limit`.
std::optional<std::size_t> count_elements(const std::vector<std::size_t>& shape, std::size_t limit);

/// Whether the bytes begin with a length and a JSON object, whatever that holds.
bool begins_with_safetensors_header(std::string_view bytes);

/// `start`: the first bytes of a file of `file_bytes`, at least up to the end of its header.
/// Any bytes give a header or one sentence that says why not.
messages::result<safetensors_header, std::string> parse_safetensors_header(std::string_view start,
                                                                           std::size_t file_bytes);

/// The same for a file, whose tensors are not read. The error begins with the path.
/// For a model in a checkpoint, `data_offset` counts from the start of its `containing_file`.
messages::result<safetensors_header, std::string> read_safetensors_header(
    const std::filesystem::path& path);

/// Writes the numbers of a real tensor to `out`, as float32. `data` begins with them.
void convert_tensor(const stored_tensor& from, std::string_view data, std::span<float> out);

}  // namespace starling::optimizers

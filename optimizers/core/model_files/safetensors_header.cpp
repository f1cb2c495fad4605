#include "optimizers/core/model_files/safetensors_header.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <nlohmann/json.hpp>
#include <set>
#include <system_error>
#include <utility>

#include "messages/text/printable.hpp"
#include "optimizers/core/data/number_type.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"

namespace starling::optimizers {

namespace {

using nlohmann::json;
using header_fault = messages::failure<std::string>;

/// One level of the header knows each key once; the parser would keep the last silently.
std::optional<json> parse_header_object(std::string_view text, bool& repeated) {
  std::set<std::string> keys;
  const auto watch = [&](int depth, json::parse_event_t event, json& value) {
    if (depth == 1 && event == json::parse_event_t::key) {
      repeated |= !keys.insert(value.get_ref<const std::string&>()).second;
    }
    return true;
  };
  json header = json::parse(text, watch, false);
  if (header.is_discarded() || !header.is_object()) return std::nullopt;
  return header;
}

std::optional<std::vector<std::size_t>> to_tensor_sizes(const json& list) {
  if (!list.is_array()) return std::nullopt;
  std::vector<std::size_t> sizes;
  for (const json& item : list) {
    if (!item.is_number_unsigned()) return std::nullopt;
    sizes.push_back(item.get<std::size_t>());
  }
  return sizes;
}

/// 0 for a dtype that is not supported.
std::size_t dtype_bytes(const json& dtype) {
  static const std::map<std::string, std::size_t> sizes{
      {"F64", 8}, {"F32", 4}, {"F16", 2}, {"BF16", 2}, {"I64", 8}, {"I32", 4}, {"I16", 2},
      {"I8", 1},  {"U64", 8}, {"U32", 4}, {"U16", 2},  {"U8", 1},  {"BOOL", 1}};
  const auto found = dtype.is_string() ? sizes.find(dtype.get<std::string>()) : sizes.end();
  return found == sizes.end() ? 0 : found->second;
}

messages::result<stored_tensor, std::string> to_stored_tensor(const std::string& name,
                                                              const json& entry,
                                                              std::size_t data_bytes) {
  const auto refuse = [&](const std::string& why) {
    return header_fault{"tensor \"" + messages::printable(name) + "\": " + why};
  };
  if (!entry.is_object() || !entry.contains("dtype") || !entry.contains("shape") ||
      !entry.contains("data_offsets")) {
    return refuse("dtype, shape and data_offsets must be present");
  }
  const std::size_t width = dtype_bytes(entry["dtype"]);
  if (width == 0) return refuse("its dtype is not supported (accepted: F32, F16, BF16, F64)");
  const auto shape = to_tensor_sizes(entry["shape"]);
  const auto offsets = to_tensor_sizes(entry["data_offsets"]);
  if (!shape) return refuse("shape must be an array of sizes");
  if (!offsets || offsets->size() != 2) return refuse("data_offsets must be [begin, end]");
  const std::size_t begin = offsets->front();
  const std::size_t end = offsets->back();
  if (begin > end || end > data_bytes) return refuse("data_offsets lie outside the file");
  const auto size = count_elements(*shape, data_bytes / width);
  if (!size || *size * width != end - begin) return refuse("shape and data_offsets disagree");
  return stored_tensor{name, entry["dtype"].get<std::string>(), *shape, begin, end};
}

std::optional<std::map<std::string, std::string>> to_metadata(const json& entry) {
  if (!entry.is_object()) return std::nullopt;
  std::map<std::string, std::string> metadata;
  for (const auto& [key, value] : entry.items()) {
    if (!value.is_string()) return std::nullopt;
    metadata[key] = value.get<std::string>();
  }
  return metadata;
}

bool without_gap_or_overlap(const std::vector<stored_tensor>& sorted, std::size_t data_bytes) {
  std::size_t next = 0;
  for (const stored_tensor& one : sorted) {
    if (one.begin != next) return false;
    next = one.end;
  }
  return next == data_bytes;
}

/// Zero where there are too few bytes.
std::uint64_t header_length(std::string_view start) {
  std::uint64_t length = 0;
  if (start.size() >= sizeof length) std::memcpy(&length, start.data(), sizeof length);
  return length;
}

messages::result<json, std::string> header_object(std::string_view start) {
  const auto length = header_length(start);
  if (start.size() < safetensors_length_bytes) {
    return header_fault{"the file ends within the header length"};
  }
  if (length > safetensors_header_bytes_max) return header_fault{"the header exceeds 100 MB"};
  start.remove_prefix(safetensors_length_bytes);
  if (length > start.size()) return header_fault{"the file ends within the header"};
  bool repeated = false;
  auto header = parse_header_object(start.substr(0, length), repeated);
  if (!header) return header_fault{"the header is not a JSON object"};
  if (repeated) return header_fault{"the header names a tensor twice"};
  return *std::move(header);
}

}  // namespace

std::optional<std::size_t> count_elements(const std::vector<std::size_t>& shape,
                                          std::size_t limit) {
  if (std::find(shape.begin(), shape.end(), 0U) != shape.end()) return 0;
  std::size_t product = 1;
  for (const std::size_t extent : shape) {
    if (product > limit / extent) return std::nullopt;
    product *= extent;
  }
  return product > limit ? std::nullopt : std::optional(product);
}

bool begins_with_safetensors_header(std::string_view bytes) {
  return static_cast<bool>(header_object(bytes));
}

messages::result<safetensors_header, std::string> parse_safetensors_header(std::string_view start,
                                                                           std::size_t file_bytes) {
  const auto object = header_object(start.substr(0, file_bytes));
  if (!object) return messages::failure{object.error()};
  safetensors_header out;
  out.data_offset = safetensors_length_bytes + header_length(start);
  const std::size_t data_bytes = file_bytes - out.data_offset;
  for (const auto& [name, entry] : object->items()) {
    if (name == "__metadata__") {
      auto metadata = to_metadata(entry);
      if (!metadata) return header_fault{"__metadata__ must map strings to strings"};
      out.metadata = std::move(*metadata);
      continue;
    }
    auto tensor = to_stored_tensor(name, entry, data_bytes);
    if (!tensor) return messages::failure{tensor.error()};
    out.tensors.push_back(std::move(*tensor));
  }
  std::ranges::stable_sort(out.tensors, {},
                           [](const stored_tensor& one) { return std::pair(one.begin, one.end); });
  if (!without_gap_or_overlap(out.tensors, data_bytes)) {
    return header_fault{"the tensors do not tile the file: a gap or an overlap"};
  }
  return out;
}

namespace {

messages::result<safetensors_header, std::string> read_embedded_header(
    const std::filesystem::path& path) {
  const auto found = find_embedded_file(path);
  if (!found) return messages::failure{found.error()};
  const auto checkpoint = containing_file(path);
  auto start = read_part(checkpoint, found->offset, safetensors_length_bytes);
  if (!start) return messages::failure{start.error()};
  if (const auto length = header_length(*start); length <= safetensors_header_bytes_max) {
    start = read_part(checkpoint, found->offset,
                      std::min<std::uintmax_t>(safetensors_length_bytes + length, found->size));
    if (!start) return messages::failure{start.error()};
  }
  auto header = parse_safetensors_header(*start, found->size);
  if (!header) return header_fault{path.string() + ": the checkpoint is cut or damaged"};
  header->data_offset += found->offset;
  return header;
}

}  // namespace

messages::result<safetensors_header, std::string> read_safetensors_header(
    const std::filesystem::path& path) {
  constexpr std::size_t first_bytes = 64;
  if (is_checkpoint(containing_file(path))) return read_embedded_header(path);
  auto start = read_part(path, 0, first_bytes);
  if (!start) return messages::failure{start.error()};
  if (is_lfs_pointer(*start)) return header_fault{path.string() + ": " + lfs_pointer_advice};
  if (const auto length = header_length(*start); length <= safetensors_header_bytes_max) {
    start = read_part(path, 0, safetensors_length_bytes + length);
    if (!start) return messages::failure{start.error()};
  }
  std::error_code unknown;
  auto header = parse_safetensors_header(*start, std::filesystem::file_size(path, unknown));
  if (header) return header;
  return header_fault{path.string() + ": it is cut short, damaged or not a safetensors file (" +
                      header.error() + "); download or copy it again"};
}

void convert_tensor(const stored_tensor& from, std::string_view data, std::span<float> out) {
  if (out.empty()) return;
  const auto* const bytes = reinterpret_cast<const unsigned char*>(data.data());
  if (from.dtype == "F32") {
    std::memcpy(out.data(), bytes, out.size_bytes());
  } else if (from.dtype == "BF16") {  // the upper half of a float32
    for (std::size_t i = 0; i < out.size(); ++i) {
      const std::uint32_t half = std::uint32_t{bytes[2 * i + 1]} << 8U | bytes[2 * i];
      out[i] = std::bit_cast<float>(half << 16U);
    }
  } else {
    std::vector<float> numbers;
    append_numbers({bytes, from.end - from.begin}, {.bytes = dtype_bytes(from.dtype)}, numbers);
    std::ranges::copy(numbers, out.begin());
  }
}

}  // namespace starling::optimizers

#include "optimizers/inference/model/safetensors.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "messages/text/printable.hpp"
#include "optimizers/datasets/array/number_type.hpp"
#include "optimizers/inference/model/model_hashes.hpp"

namespace starling::optimizers {

namespace {

static_assert(std::endian::native == std::endian::little, "tensors are copied byte by byte");

using json = nlohmann::json;
using messages::failure;
using refused = messages::failure<std::string>;

constexpr std::size_t header_bytes_max = 100'000'000;
constexpr std::size_t length_bytes = 8;
constexpr auto replace_foreign = json::error_handler_t::replace;

/// The product of the shape; none where it exceeds `limit`.
std::optional<std::size_t> elements(const std::vector<std::size_t>& shape, std::size_t limit) {
  if (std::find(shape.begin(), shape.end(), 0U) != shape.end()) return 0;
  std::size_t product = 1;
  for (const std::size_t extent : shape) {
    if (product > limit / extent) return std::nullopt;
    product *= extent;
  }
  return product > limit ? std::nullopt : std::optional(product);
}

bool tiles(const std::vector<parameter_block>& sorted, std::size_t dimension) {
  std::set<std::string_view> names;
  std::size_t next = 0;
  for (const parameter_block& block : sorted) {
    const auto size = elements(block.shape, dimension - next);
    if (block.offset != next || !size || !names.insert(block.name).second) return false;
    if (block.name == "__metadata__" || messages::printable(block.name) != block.name) return false;
    next += *size;
  }
  return next == dimension;
}

/// By offset; of equal offsets the empty block first.
void sort_blocks(std::vector<parameter_block>& blocks) {
  std::stable_sort(blocks.begin(), blocks.end(), [](const auto& a, const auto& b) {
    if (a.offset != b.offset) return a.offset < b.offset;
    const auto empty = [](const parameter_block& x) {
      return std::find(x.shape.begin(), x.shape.end(), 0U) != x.shape.end();
    };
    return empty(a) && !empty(b);
  });
}

/// One level of the header knows each key once; the parser would keep the last silently.
std::optional<json> parse_header(std::string_view text, bool& repeated) {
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

std::optional<std::vector<std::size_t>> to_sizes(const json& list) {
  if (!list.is_array()) return std::nullopt;
  std::vector<std::size_t> sizes;
  for (const json& item : list) {
    if (!item.is_number_unsigned()) return std::nullopt;
    sizes.push_back(item.get<std::size_t>());
  }
  return sizes;
}

/// A tensor as the header describes it.
struct stored_tensor {
  std::string name;
  std::string dtype;
  std::vector<std::size_t> shape;
  std::size_t begin = 0;  ///< Byte offsets behind the header.
  std::size_t end = 0;

  [[nodiscard]] bool is_real() const { return dtype.find('F') != std::string::npos; }
};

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
    return refused{"tensor \"" + messages::printable(name) + "\": " + why};
  };
  if (!entry.is_object() || !entry.contains("dtype") || !entry.contains("shape") ||
      !entry.contains("data_offsets")) {
    return refuse("dtype, shape and data_offsets must be present");
  }
  const std::size_t width = dtype_bytes(entry["dtype"]);
  if (width == 0) return refuse("its dtype is not supported (accepted: F32, F16, BF16, F64)");
  const auto shape = to_sizes(entry["shape"]);
  const auto offsets = to_sizes(entry["data_offsets"]);
  if (!shape) return refuse("shape must be an array of sizes");
  if (!offsets || offsets->size() != 2) return refuse("data_offsets must be [begin, end]");
  const std::size_t begin = offsets->front();
  const std::size_t end = offsets->back();
  if (begin > end || end > data_bytes) return refuse("data_offsets lie outside the file");
  const auto size = elements(*shape, data_bytes / width);
  if (!size || *size * width != end - begin) return refuse("shape and data_offsets disagree");
  return stored_tensor{name, entry["dtype"].get<std::string>(), *shape, begin, end};
}

/// Writes the numbers of a real tensor to `out`, as float32.
void read_tensor(const stored_tensor& from, std::string_view data, std::span<float> out) {
  if (out.empty()) return;
  const auto* const bytes = reinterpret_cast<const unsigned char*>(data.data()) + from.begin;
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

/// Fills the layout and the parameters. Returns the dtype that was not F32, if there was one.
std::string read_tensors(const std::vector<stored_tensor>& sorted, std::string_view data,
                         safetensors_model& out) {
  std::size_t count = 0;
  std::vector<const stored_tensor*> reals;
  std::vector<const stored_tensor*> integers;
  for (const stored_tensor& one : sorted) {
    (one.is_real() ? reals : integers).push_back(&one);
    if (!one.is_real()) continue;
    out.layout.push_back({one.name, count, one.shape});
    count += out.layout.back().size();
  }
  if (!integers.empty()) {
    out.warnings.push_back(
        "integer tensors are not parameters and are ignored: '" +
        messages::printable(integers[0]->name) +
        (integers.size() == 1 ? "'" : "' and " + std::to_string(integers.size() - 1) + " more"));
  }
  out.parameters = messages::tensor::uninitialised(count);
  const auto numbers = out.parameters.mutate();
  std::string converted_from;
  for (std::size_t i = 0; i < reals.size(); ++i) {
    read_tensor(*reals[i], data, numbers.subspan(out.layout[i].offset, out.layout[i].size()));
    if (reals[i]->dtype != "F32") converted_from = reals[i]->dtype;
  }
  return converted_from;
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

/// The header, and the bytes behind it.
messages::result<std::pair<json, std::string_view>, std::string> split_header(
    std::string_view bytes) {
  const auto refuse = [](const char* why) { return refused{why}; };
  std::uint64_t length = 0;
  if (bytes.size() < length_bytes) return refuse("the file ends within the header length");
  std::memcpy(&length, bytes.data(), length_bytes);
  if (length > header_bytes_max) return refuse("the header exceeds 100 MB");
  if (length > bytes.size() - length_bytes) return refuse("the file ends within the header");
  bool repeated = false;
  auto header = parse_header(bytes.substr(length_bytes, length), repeated);
  if (!header) return refuse("the header is not a JSON object");
  if (repeated) return refuse("the header names a tensor twice");
  return std::pair(*std::move(header), bytes.substr(length_bytes + length));
}

}  // namespace

std::string to_safetensors(std::span<const float> parameters,
                           const std::vector<parameter_block>& layout,
                           const std::map<std::string, std::string>& metadata) {
  std::vector<parameter_block> blocks = layout;
  sort_blocks(blocks);
  if (!tiles(blocks, parameters.size())) blocks = {{"parameters", 0, {parameters.size()}}};
  std::map<std::string, std::string> notes;
  for (const auto& [key, value] : metadata)
    notes[messages::printable(key)] = messages::printable(value);
  add_hashes(notes, blocks, parameters);
  std::string text = "{\"__metadata__\":" + json(notes).dump();
  for (const parameter_block& block : blocks) {
    const std::size_t begin = block.offset * sizeof(float);
    const std::size_t size = *elements(block.shape, parameters.size()) * sizeof(float);
    const json entry = {
        {"dtype", "F32"}, {"shape", block.shape}, {"data_offsets", {begin, begin + size}}};
    text += "," + json(block.name).dump() + ":" + entry.dump();
  }
  text += '}';
  text.append((8 - text.size() % 8) % 8, ' ');
  std::string out(length_bytes + text.size() + parameters.size_bytes(), '\0');
  const std::uint64_t length = text.size();
  std::memcpy(out.data(), &length, length_bytes);
  std::memcpy(out.data() + length_bytes, text.data(), text.size());
  if (!parameters.empty()) {
    std::memcpy(out.data() + length_bytes + text.size(), parameters.data(),
                parameters.size_bytes());
  }
  return out;
}

std::map<std::string, std::string> notes_on_data(const data_split& data) {
  std::map<std::string, std::string> notes;
  const auto note = [&notes](const char* key, const auto& values) {
    if (!values.empty()) notes[key] = json(values).dump(-1, ' ', true, replace_foreign);
  };
  if (data.train) {
    note("inputs", data.train->feature_names);
    note("classes", data.train->class_names);
    if (!data.train->target_name.empty()) notes["target"] = data.train->target_name;
  }
  note("input_offset", data.scaling.offset);
  note("input_factor", data.scaling.factor);
  note("input_missing", data.scaling.missing);
  if (data.target.offset != 0 || data.target.factor != 1) {
    notes["target_offset"] = json(data.target.offset).dump();
    notes["target_factor"] = json(data.target.factor).dump();
  }
  if (data.threshold && data.train) {
    const auto& [positive, probability] = *data.threshold;
    const auto& names = data.train->class_names;
    notes["positive_class"] = positive < names.size() ? names[positive] : std::to_string(positive);
    if (probability > 0) notes["decision_threshold"] = json(probability).dump();
  }
  return notes;
}

bool has_safetensors_header(std::string_view bytes) {
  return static_cast<bool>(split_header(bytes));
}

messages::result<safetensors_model, std::string> from_safetensors(std::string_view bytes) {
  const auto parts = split_header(bytes);
  if (!parts) return failure{parts.error()};
  const auto& [header, data] = *parts;
  safetensors_model out;
  std::vector<stored_tensor> tensors;
  for (const auto& [name, entry] : header.items()) {
    if (name == "__metadata__") {
      auto metadata = to_metadata(entry);
      if (!metadata) return refused{"__metadata__ must map strings to strings"};
      out.metadata = std::move(*metadata);
      continue;
    }
    auto tensor = to_stored_tensor(name, entry, data.size());
    if (!tensor) return failure{tensor.error()};
    tensors.push_back(std::move(*tensor));
  }
  std::ranges::stable_sort(tensors, {},
                           [](const stored_tensor& one) { return std::pair(one.begin, one.end); });
  if (!without_gap_or_overlap(tensors, data.size())) {
    return refused{"the tensors do not tile the file: a gap or an overlap"};
  }
  const auto converted_from = read_tensors(tensors, data, out);
  if (auto why = check_hashes(out, converted_from)) return failure{*std::move(why)};
  return out;
}

}  // namespace starling::optimizers

#include "optimizers/core/model_files/safetensors.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "messages/text/printable.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/core/model_files/model_hashes.hpp"
#include "optimizers/core/model_files/safetensors_header.hpp"

namespace starling::optimizers {

namespace {

static_assert(std::endian::native == std::endian::little, "tensors are copied byte by byte");

using json = nlohmann::json;
using messages::failure;

constexpr std::size_t length_bytes = safetensors_length_bytes;
constexpr auto replace_foreign = json::error_handler_t::replace;

bool tiles(const std::vector<parameter_block>& sorted, std::size_t dimension) {
  std::set<std::string_view> names;
  std::size_t next = 0;
  for (const parameter_block& block : sorted) {
    const auto size = count_elements(block.shape, dimension - next);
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
    convert_tensor(*reals[i], data.substr(reals[i]->begin),
                   numbers.subspan(out.layout[i].offset, out.layout[i].size()));
    if (reals[i]->dtype != "F32") converted_from = reals[i]->dtype;
  }
  return converted_from;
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
    const std::size_t size = *count_elements(block.shape, parameters.size()) * sizeof(float);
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
  note("cell_units", data.cell_units);
  if (data.schema) notes[schema_key] = to_json(*data.schema);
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
  return begins_with_safetensors_header(bytes);
}

messages::result<safetensors_model, std::string> from_safetensors(std::string_view bytes) {
  auto header = parse_safetensors_header(bytes, bytes.size());
  if (!header) return failure{header.error()};
  safetensors_model out;
  out.metadata = std::move(header->metadata);
  const auto converted_from = read_tensors(header->tensors, bytes.substr(header->data_offset), out);
  if (auto why = check_hashes(out, converted_from)) return failure{*std::move(why)};
  return out;
}

}  // namespace starling::optimizers

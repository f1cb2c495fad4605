#include "optimizers/datasets/array/npy.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <numeric>
#include <string>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/datasets/array/halves.hpp"
#include "optimizers/datasets/array/npy_header.hpp"
#include "optimizers/datasets/array/read_numbers.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

/// Magic word, version, length of the text, text.
template <class File>
result<npy_header, data_error> read_header(File& file) {
  constexpr std::array<unsigned char, 6> magic = {0x93, 'N', 'U', 'M', 'P', 'Y'};
  std::array<unsigned char, 8> start{};
  if (auto done = file.read(start, "\\x93NUMPY and a version"); !done) return failure{done.error()};
  if (!std::equal(magic.begin(), magic.end(), start.begin())) {
    const bool archive = start[0] == 'P' && start[1] == 'K';
    return failure{file.error(
        0, "\\x93NUMPY", archive ? "a ZIP archive (an .npz file: data.kind npz)" : "other bytes")};
  }
  const unsigned version = start[6];
  if (version < 1 || version > 3 || start[7] != 0) {
    return failure{file.error(6, "version 1.0, 2.0 or 3.0",
                              std::to_string(version) + "." + std::to_string(start[7]))};
  }
  std::array<unsigned char, 4> size{};
  const auto used = std::span(size).first(version == 1 ? 2U : 4U);
  if (auto done = file.read(used, "the length of the header"); !done) return failure{done.error()};
  const std::uint32_t length = size[0] | static_cast<std::uint32_t>(size[1]) << 8U |
                               static_cast<std::uint32_t>(size[2]) << 16U |
                               static_cast<std::uint32_t>(size[3]) << 24U;
  if (length > npy_header_bytes_max) {
    return failure{
        file.error(8, "at most " + std::to_string(npy_header_bytes_max) + " bytes of header",
                   std::to_string(length))};
  }
  const std::uint64_t begin = file.offset();
  std::vector<unsigned char> text(length);
  if (auto done = file.read(text, "the header"); !done) return failure{done.error()};
  auto header = parse_npy_header({reinterpret_cast<const char*>(text.data()), text.size()});
  if (header) return std::move(*header);
  const npy_header_fault& wrong = header.error();
  return failure{file.error(begin + wrong.at, wrong.expected, wrong.found)};
}

/// Numbers that stand with the first index running fastest, as Fortran has them, change places.
void reorder(stored_array& array) {
  const std::size_t dimensions = array.shape.size();
  std::vector<std::size_t> stride(dimensions, 1);
  for (std::size_t d = dimensions; d-- > 1;) stride[d - 1] = stride[d] * array.shape[d];
  std::vector<std::size_t> index(dimensions);
  std::vector<float> out(array.values.size());
  std::size_t to = 0;
  for (const float value : array.values) {
    out[to] = value;
    for (std::size_t d = 0; d < dimensions; ++d) {
      to += stride[d];
      if (++index[d] < array.shape[d]) break;
      to -= stride[d] * array.shape[d];
      index[d] = 0;
    }
  }
  array.values = std::move(out);
}

void append_utf8(std::uint32_t letter, std::string& out) {
  constexpr std::uint32_t replacement = 0xFFFD;  // What stands for no letter at all.
  if (letter > 0x10FFFF || (letter >= 0xD800 && letter < 0xE000)) letter = replacement;
  if (letter < 0x80) {
    out.push_back(static_cast<char>(letter));
    return;
  }
  unsigned shift = letter < 0x800 ? 6 : letter < 0x10000 ? 12 : 18;
  const unsigned marks = shift == 6 ? 0xC0U : shift == 12 ? 0xE0U : 0xF0U;
  out.push_back(static_cast<char>(marks | (letter >> shift & 0x3FU)));
  while (shift > 0) {
    shift -= 6;
    out.push_back(static_cast<char>(0x80U | (letter >> shift & 0x3FU)));
  }
}

/// A word of type U or S (taken for Latin-1), without the zeros that fill it up.
std::string word_of(std::span<const unsigned char> bytes, const number_type& type) {
  std::string out;
  const std::size_t size = type.kind == 'U' ? 4 : 1;
  for (std::size_t at = 0; at < bytes.size(); at += size) {
    std::uint32_t letter = 0;
    for (std::size_t i = 0; i < size; ++i) {
      letter = letter << 8U | bytes[at + (type.big_endian ? i : size - 1 - i)];
    }
    if (letter == 0) break;
    append_utf8(letter, out);
  }
  return out;
}

template <class File>
result<std::monostate, data_error> read_words(File& file, stored_array& out) {
  std::vector<std::string> all;
  std::vector<unsigned char> word(out.type.bytes);
  const auto count =
      std::accumulate(out.shape.begin(), out.shape.end(), std::size_t{1}, std::multiplies<>());
  while (all.size() < count) {
    if (auto done = file.read(word, "text"); !done) return done;
    all.push_back(word_of(word, out.type));
  }
  out.words = all;
  std::ranges::sort(out.words);
  out.words.erase(std::unique(out.words.begin(), out.words.end()), out.words.end());
  for (const auto& one : all) {
    const auto at = std::ranges::lower_bound(out.words, one) - out.words.begin();
    out.values.push_back(static_cast<float>(at));
  }
  return file.expect_end();
}

template <class File>
result<stored_array, data_error> read_array(File& file, std::string name, array_values accepted) {
  auto header = read_header(file);
  if (!header) return failure{header.error()};
  stored_array out;
  out.file = std::move(name);
  out.type = header->type;
  out.shape = std::move(header->shape);
  auto done = is_known(out.type) ? read_numbers(file, accepted, out) : read_words(file, out);
  if (!done) return failure{done.error()};
  if (header->fortran_order && out.shape.size() > 1) reorder(out);
  return out;
}

}  // namespace

result<stored_array, data_error> read_npy(const std::filesystem::path& path,
                                          array_values accepted) {
  auto file = input_file::open(path);
  if (!file) return failure{file.error()};
  return read_array(*file, path.string(), accepted);
}

result<stored_array, data_error> read_npy(zip_member& from, array_values accepted) {
  return read_array(from, from.name(), accepted);
}

result<data_split, data_error> load_npy(const starling::dataset::npy& options, std::uint64_t seed) {
  auto inputs = read_npy(options.inputs);
  if (!inputs) return failure{inputs.error()};
  auto labels = read_npy(options.labels);
  if (!labels) return failure{labels.error()};
  const halving how{options.test_fraction, seed, options.scale, kind_of(*inputs),
                    options.by_position};
  auto whole = examples_of(*std::move(inputs), *std::move(labels), options.regression);
  if (!whole) return failure{whole.error()};
  whole->name = options.inputs.stem().string();
  return make_halves(*std::move(whole), std::nullopt, how);
}

}  // namespace starling::optimizers

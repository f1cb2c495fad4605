#include "optimizers/datasets/array/idx.hpp"

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/datasets/array/halves.hpp"
#include "optimizers/datasets/array/idx_folder.hpp"
#include "optimizers/datasets/array/read_numbers.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

constexpr number_type unsigned_byte{'u', 1, true};
constexpr std::size_t dimensions_max = 8;

/// The third byte of a file; the fourth is the number of dimensions.
struct type_code {
  unsigned char code;
  number_type type;
};
constexpr std::array idx_types{
    type_code{0x08, unsigned_byte},  type_code{0x09, {'i', 1, true}},
    type_code{0x0B, {'i', 2, true}}, type_code{0x0C, {'i', 4, true}},
    type_code{0x0D, {'f', 4, true}}, type_code{0x0E, {'f', 8, true}},
};

result<std::monostate, data_error> read_start(input_file& file, stored_array& out) {
  std::array<unsigned char, 4> start{};
  if (auto done = file.read(start, "the magic number"); !done) return done;
  const auto* found = std::ranges::find(idx_types, start[2], &type_code::code);
  if (start[0] != 0 || start[1] != 0 || found == idx_types.end()) {
    return failure{file.error(0, "two zero bytes and a type from 0x08 to 0x0E, as IDX files have",
                              "other bytes")};
  }
  out.type = found->type;
  if (start[3] == 0 || start[3] > dimensions_max) {
    return failure{file.error(3, "1 to " + std::to_string(dimensions_max) + " dimensions",
                              std::to_string(start[3]))};
  }
  out.shape.resize(start[3]);
  return std::monostate{};
}

result<std::monostate, data_error> read_sizes(input_file& file, stored_array& out) {
  std::uint64_t product = 1;
  for (std::size_t& size : out.shape) {
    const std::uint64_t at = file.offset();
    std::array<unsigned char, 4> bytes{};
    if (auto done = file.read(bytes, "a size"); !done) return done;
    for (const unsigned char b : bytes) size = size << 8U | b;
    if (size == 0) return failure{file.error(at, "a size above 0", "0")};
    if (size > elements_max / product) {
      return failure{file.error(at, "at most " + std::to_string(elements_max) + " numbers in all",
                                std::to_string(product) + " × " + std::to_string(size))};
    }
    product *= size;
  }
  return std::monostate{};
}

/// One half, with its labels as they stand in the file.
result<dataset, data_error> read_half(const std::filesystem::path& images,
                                      const std::filesystem::path& labels, input_kind& kind) {
  auto inputs = read_idx_array(images);
  if (!inputs) return failure{inputs.error()};
  if (inputs->shape.size() < 2) return failure{wrong_shape(*inputs, "images, not labels")};
  auto targets = read_idx_array(labels);
  if (!targets) return failure{targets.error()};
  kind = inputs->type == unsigned_byte ? input_kind::bytes : kind_of(*inputs);
  auto out = examples_of(*std::move(inputs), *std::move(targets), false);
  if (out) out->name = images.parent_path().filename().string();
  return out;
}

}  // namespace

result<stored_array, data_error> read_idx_array(const std::filesystem::path& path) {
  auto file = input_file::open(path);
  if (!file) return failure{file.error()};
  stored_array out;
  out.file = path.string();
  if (auto done = read_start(*file, out); !done) return failure{done.error()};
  if (auto done = read_sizes(*file, out); !done) return failure{done.error()};
  if (auto done = read_numbers(*file, array_values::finite, out); !done) {
    return failure{done.error()};
  }
  return out;
}

result<dataset, data_error> read_idx(const std::filesystem::path& images,
                                     const std::filesystem::path& labels) {
  halving how{.scale = starling::dataset::scaling::range};
  auto out = read_half(images, labels, how.kind);
  if (!out) return out;
  dataset nothing;
  nothing.features = out->features;
  const auto halves = make_halves(*std::move(out), std::move(nothing), how);
  if (!halves) return failure{halves.error()};
  return *halves->train;
}

result<data_split, data_error> load_idx(const starling::dataset::idx& options) {
  const auto files = find_idx_files(options.path);
  if (!files) return failure{files.error()};
  const auto& [train_images, train_labels, test_images, test_labels] = *files;
  halving how{.scale = options.scale};
  auto train = read_half(train_images, train_labels, how.kind);
  if (!train) return failure{train.error()};
  input_kind same{};
  auto test = read_half(test_images, test_labels, same);
  if (!test) return failure{test.error()};
  return make_halves(*std::move(train), *std::move(test), how);
}

}  // namespace starling::optimizers

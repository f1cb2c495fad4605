#include "optimizers/datasets/array/npz.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/array/halves.hpp"
#include "optimizers/datasets/array/npy.hpp"
#include "optimizers/datasets/zip/zip_archive.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

// The first that is there counts. np.savez calls arrays without a name arr_0, arr_1 …
constexpr std::array<std::string_view, 7> inputs{"x",     "images",   "data", "inputs",
                                                 "input", "features", "arr_0"};
constexpr std::array<std::string_view, 7> labels{"y",      "labels",  "label", "targets",
                                                 "target", "classes", "arr_1"};

/// x_train, train_x or xtrain for "x" and "train"; empty where none is there.
std::string find(const std::vector<std::string>& names, std::span<const std::string_view> words,
                 const std::string& half) {
  for (const std::string_view one : words) {
    const std::string word(one);
    for (const auto& name : names) {
      const std::string small = in_small_letters(name);
      if (half.empty() ? small == word
                       : small == word + '_' + half || small == half + '_' + word ||
                             small == word + half || small == half + word) {
        return name;
      }
    }
  }
  return "";
}

class npz_reader {
 public:
  explicit npz_reader(zip_archive archive, std::string file)
      : archive_(std::move(archive)), file_(std::move(file)) {}

  [[nodiscard]] std::vector<std::string> names() const {
    std::vector<std::string> out;
    for (const auto& one : archive_.entries()) {
      if (one.name.ends_with(".npy")) out.push_back(one.name.substr(0, one.name.size() - 4));
    }
    return out;
  }

  /// Those that the user names, else those with usual names.
  [[nodiscard]] result<array_choice, data_error> choose(std::vector<std::string> wanted) const {
    if (wanted.empty()) {
      auto found = choose_arrays(names());
      if (!found) return failure{error(found.error() + "; name them in data.arrays")};
      return *std::move(found);
    }
    if (wanted.size() != 2 && wanted.size() != 4) {
      return failure{error("two names in data.arrays, inputs and labels, or four")};
    }
    wanted.resize(4);
    return array_choice{wanted[0], wanted[1], wanted[2], wanted[3]};
  }

  [[nodiscard]] result<stored_array, data_error> read(const std::string& name) const {
    const auto entry = std::ranges::find(archive_.entries(), name + ".npy", &zip_entry::name);
    if (entry == archive_.entries().end()) return failure{error("an array " + name)};
    auto member = archive_.member(*entry);
    if (!member) return failure{member.error()};
    return read_npy(*member);
  }

  [[nodiscard]] result<dataset, data_error> examples(const std::string& x, const std::string& y,
                                                     bool regression, input_kind& kind) const {
    auto read_inputs = read(x);
    if (!read_inputs) return failure{read_inputs.error()};
    auto read_labels = read(y);
    if (!read_labels) return failure{read_labels.error()};
    kind = kind_of(*read_inputs);
    return examples_of(*std::move(read_inputs), *std::move(read_labels), regression);
  }

  [[nodiscard]] data_error error(std::string expected) const {
    std::string found;
    for (const auto& name : names()) found += (found.empty() ? "" : ", ") + name;
    return {.file = file_,
            .expected = std::move(expected),
            .found = found.empty() ? "no arrays" : std::move(found)};
  }

 private:
  zip_archive archive_;
  std::string file_;
};

}  // namespace

result<array_choice, std::string> choose_arrays(const std::vector<std::string>& names) {
  for (const std::string half : {"train", "training", ""}) {
    array_choice out{find(names, inputs, half), find(names, labels, half), "", ""};
    if (out.inputs.empty() || out.labels.empty()) continue;
    if (out.inputs == "arr_0" && names.size() > 2) break;  // Programs differ in what the rest is.
    for (const std::string test : {"test", "testing", "val", "valid"}) {
      out.test_inputs = find(names, inputs, test);
      out.test_labels = find(names, labels, test);
      if (!out.test_inputs.empty() && !out.test_labels.empty()) return out;
    }
    out.test_inputs = out.test_labels = "";
    return out;
  }
  return failure{std::string("arrays such as x_train and y_train, or x and y")};
}

result<npz_examples, data_error> read_npz(const std::filesystem::path& path) {
  return read_npz(path, {});
}

result<npz_examples, data_error> read_npz(const std::filesystem::path& path,
                                          const std::vector<std::string>& arrays) {
  auto archive = zip_archive::open(path);
  if (!archive) return failure{archive.error()};
  const npz_reader reader(*std::move(archive), path.string());
  const auto names = reader.names();
  std::string x = names.size() == 1 ? names.front() : "";
  std::string y;
  if (!arrays.empty()) {
    if (const auto chosen = reader.choose(arrays); !chosen) return failure{chosen.error()};
    x = arrays.end()[-2];
    y = arrays.back();
  }
  for (const std::string half : {"test", ""}) {
    if (!x.empty()) break;
    x = find(names, inputs, half);
    y = find(names, labels, half);
  }
  if (x.empty()) return failure{reader.error("an array such as x or images")};
  auto read = reader.read(x);
  if (!read) return failure{read.error()};
  npz_examples out{*std::move(read), std::nullopt};
  if (y.empty()) return out;
  auto truth = reader.read(y);
  if (!truth) return failure{truth.error()};
  out.labels = *std::move(truth);
  return out;
}

result<data_split, data_error> load_npz(const starling::dataset::npz& options, std::uint64_t seed) {
  auto archive = zip_archive::open(options.path);
  if (!archive) return failure{archive.error()};
  const npz_reader reader(*std::move(archive), options.path.string());
  const auto names = reader.choose(options.arrays);
  if (!names) return failure{names.error()};
  halving how{options.test_fraction, seed, options.scale};
  how.by_position = options.by_position;
  std::optional<dataset> test;
  if (!names->test_inputs.empty()) {
    auto read =
        reader.examples(names->test_inputs, names->test_labels, options.regression, how.kind);
    if (!read) return failure{read.error()};
    test = *std::move(read);
  }
  auto train = reader.examples(names->inputs, names->labels, options.regression, how.kind);
  if (!train) return failure{train.error()};
  train->name = options.path.stem().string();
  return make_halves(*std::move(train), std::move(test), how);
}

}  // namespace starling::optimizers

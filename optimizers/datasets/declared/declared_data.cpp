#include "optimizers/datasets/declared/declared_data.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/core/data/table_records.hpp"
#include "optimizers/datasets/picture/picture_folder.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/row_draws.hpp"

namespace starling::optimizers {

namespace {

using messages::failure;
using messages::result;
using starling::dataset::scaling;

/// Options that load all rows as they are stored, and what was taken out of them for that.
struct raw_options {
  starling::dataset::options data;
  scaling scale = scaling::none;
  double test_fraction = 0;
};

raw_options without_fitting(const starling::dataset::options& data) {
  raw_options raw{data};
  std::visit(
      [&raw](auto& kind) {
        if constexpr (requires { kind.scale; })
          raw.scale = std::exchange(kind.scale, scaling::none);
        if constexpr (requires { kind.test_fraction; }) {
          raw.test_fraction = std::exchange(kind.test_fraction, 0);
        }
      },
      raw.data);
  return raw;
}

/// Returns the rows whose class is among `classes`, with its position there as their target.
dataset with_classes(const dataset& rows, const std::vector<std::string>& classes) {
  std::vector<std::optional<std::size_t>> places;
  for (std::size_t c = 0; c < rows.classes; ++c) {
    places.push_back(
        find_word(classes, rows.class_names.empty() ? std::to_string(c) : rows.class_names[c]));
  }
  std::vector<std::uint32_t> kept;
  std::vector<float> targets;
  for (std::uint32_t row = 0; row < rows.size(); ++row) {
    const auto place = places[static_cast<std::size_t>(rows.targets[row])];
    if (!place) continue;
    kept.push_back(row);
    targets.push_back(static_cast<float>(*place));
  }
  auto out = select_rows(rows, kept);
  out.targets = std::move(targets);
  out.classes = classes.size();
  return out;
}

/// `names`: the public classes; empty: they are numbered.
std::optional<data_error> declare_classes(data_split& data, const std::vector<std::string>& names,
                                          std::size_t numbered) {
  auto classes = names;
  while (names.empty() && classes.size() < numbered) {
    classes.push_back(std::to_string(classes.size()));
  }
  std::size_t left_out = 0;
  for (auto* half : {&data.train, &data.test}) {
    auto rows = with_classes(**half, classes);
    rows.class_names = names;
    left_out += (*half)->size() - rows.size();
    *half = std::make_shared<dataset>(std::move(rows));
  }
  if (names.empty() && left_out > 0) {
    return data_error{.expected = "labels from 0 to " + std::to_string(numbered - 1) +
                                  ", or the list of all labels in privacy.classes",
                      .found = "others"};
  }
  if (left_out > 0) {
    data.remarks.push_back("examples left out for an undeclared label: " +
                           std::to_string(left_out));
  }
  return std::nullopt;
}

/// The halves have no other owner yet.
std::optional<data_error> scale_publicly(data_split& data, scaling how, bool bytes) {
  constexpr float byte_max = 255;
  constexpr float small_max = 10;
  if (how == scaling::none) return std::nullopt;
  if (how != scaling::found_out && !(how == scaling::range && bytes)) {
    return data_error{.expected =
                          "data.scale: none or auto, or range for 8-bit inputs, since a "
                          "private run cannot fit a scale to the rows",
                      .found = "another scale"};
  }
  if (bytes) {
    for (const auto& half : {data.train, data.test}) {
      for (float& x : std::const_pointer_cast<dataset>(half)->inputs) x /= byte_max;
    }
    data.scaling = alike(data.train->features, 0, 1 / byte_max);
  } else if (std::ranges::any_of(data.train->inputs,
                                 [](float x) { return std::abs(x) > small_max; })) {
    data.remarks.emplace_back(
        "some inputs lie outside ±10, and a private run scales only uint8 arrays: divide them by "
        "a public constant first");
  }
  return std::nullopt;
}

result<data_split, data_error> load_declared_arrays(const raw_options& raw,
                                                    const declared_load_options& options) {
  const auto* pictures = std::get_if<starling::dataset::pictures>(&raw.data);
  auto data = pictures != nullptr ? load_pictures(*pictures, options.seed, 1)
                                  : load(raw.data, options.seed);
  if (!data) return data;
  const bool bytes = data->train->stored_as_bytes;
  auto names = options.schema.classes;
  if (pictures != nullptr && names.empty()) {
    auto found = find_pictures(pictures->path, 1);
    if (!found) return failure{found.error()};
    names = std::move(found->folders);
  }
  if (data->train->classes > 0) {
    if (auto wrong = declare_classes(*data, names, options.numbered_classes)) {
      return failure{*std::move(wrong)};
    }
    if (names.empty()) {
      data->remarks.push_back("the classes are 0 to " +
                              std::to_string(options.numbered_classes - 1) +
                              "; privacy.classes declares others");
    }
  }
  if (auto wrong = scale_publicly(*data, raw.scale, bytes)) return failure{*std::move(wrong)};
  return data;
}

result<data_split, data_error> load_declared_table(const starling::dataset::csv& table,
                                                   const declared_schema& schema) {
  auto bytes = read_table_bytes(table.path, table.reader);
  if (!bytes) return failure{bytes.error()};
  return read_declared_table(*std::move(bytes), table, schema);
}

}  // namespace

result<data_split, data_error> load_declared(const starling::dataset::options& data,
                                             const declared_load_options& options) {
  if (std::holds_alternative<starling::dataset::digits>(data)) return load(data, options.seed);
  if (std::holds_alternative<starling::dataset::text>(data) ||
      std::holds_alternative<starling::dataset::sentences>(data)) {
    return failure{data_error{.expected = "a table, arrays or pictures", .found = "text"}};
  }
  const auto raw = without_fitting(data);
  const auto* table = std::get_if<starling::dataset::csv>(&data);
  if (table != nullptr && table->in_memory) {
    return failure{data_error{.expected = "a file in a private run", .found = "a table in memory"}};
  }
  auto loaded = table != nullptr ? load_declared_table(*table, options.schema)
                                 : load_declared_arrays(raw, options);
  if (!loaded || (loaded->test && loaded->test->size() > 0)) return loaded;
  if (options.needs_test_files) {
    return failure{data_error{.expected = "test files of their own for privacy.public_test_set",
                              .found = "a test set that is drawn from the private rows"}};
  }
  auto halves = split_by_row(*loaded->train, raw.test_fraction, options.seed);
  loaded->train = std::move(halves.train);
  loaded->test = std::move(halves.test);
  return loaded;
}

}  // namespace starling::optimizers

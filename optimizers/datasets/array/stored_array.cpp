#include "optimizers/datasets/array/stored_array.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>
#include <set>
#include <utility>

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

std::string plain_text(float value) {
  char digits[32];
  return {digits, std::to_chars(std::begin(digits), std::end(digits), value).ptr};
}

/// Rows with a single 1 each become its position.
result<std::monostate, data_error> take_positions(stored_array& labels) {
  const std::size_t classes = labels.shape[1];
  std::vector<float> positions;
  for (std::size_t row = 0; row < labels.shape[0]; ++row) {
    const auto here = std::span(labels.values).subspan(row * classes, classes);
    const auto ones = std::ranges::count(here, 1.0F);
    const auto zeros = std::ranges::count(here, 0.0F);
    if (ones != 1 || static_cast<std::size_t>(zeros) + 1 != classes) {
      return failure{
          data_error{.file = labels.file,
                     .offset = labels.data_offset + row * classes * labels.type.bytes,
                     .expected = "one label for each example, or a row of zeros with a single 1",
                     .found = std::to_string(classes) + " numbers that are something else"}};
    }
    positions.push_back(static_cast<float>(std::ranges::find(here, 1.0F) - here.begin()));
  }
  labels.shape = {positions.size()};
  labels.values = std::move(positions);
  return std::monostate{};
}

result<std::monostate, data_error> check_whole(const stored_array& labels) {
  const auto broken = std::ranges::find_if(
      labels.values, [](float y) { return y != std::floor(y) || std::abs(y) > 16'777'216; });
  if (broken == labels.values.end()) return std::monostate{};
  const auto at = static_cast<std::uint64_t>(broken - labels.values.begin());
  return failure{data_error{.file = labels.file,
                            .offset = labels.data_offset + at * labels.type.bytes,
                            .expected = "a whole number for each class (to learn real numbers: "
                                        "data.regression true)",
                            .found = plain_text(*broken)}};
}

/// Numbers by their value, then words.
struct by_value {
  bool operator()(const std::string& a, const std::string& b) const {
    const auto number = [](const std::string& word) {
      return !word.empty() &&
             std::ranges::all_of(word, [](char c) { return c >= '0' && c <= '9'; });
    };
    if (number(a) != number(b)) return number(a);
    return number(a) && a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};

/// The sets' words become one list, and their targets positions in it.
void unite_words(std::initializer_list<dataset*> sets) {
  std::set<std::string, by_value> all;
  for (const dataset* one : sets) all.insert(one->class_names.begin(), one->class_names.end());
  const std::vector<std::string> names(all.begin(), all.end());
  for (dataset* one : sets) {
    for (float& y : one->targets) {
      const auto& word = one->class_names[static_cast<std::size_t>(y)];
      y = static_cast<float>(std::ranges::lower_bound(names, word, by_value{}) - names.begin());
    }
    one->class_names = names;
    one->classes = names.size();
  }
}

}  // namespace

data_error wrong_shape(const stored_array& array, std::string expected) {
  std::string shape;
  for (std::size_t s : array.shape) shape += (shape.empty() ? "" : " × ") + std::to_string(s);
  return {.file = array.file,
          .offset = 0,
          .expected = std::move(expected),
          .found = shape.empty() ? "a single number" : shape};
}

result<dataset, data_error> examples_of(stored_array inputs, stored_array labels, bool regression) {
  if (inputs.shape.empty() || !inputs.words.empty()) {
    return failure{wrong_shape(inputs, "numbers, examples × features")};
  }
  const std::size_t count = inputs.shape[0];
  const bool one_hot =
      !regression && labels.words.empty() && labels.shape.size() == 2 && labels.shape[1] > 1;
  if (labels.shape.empty() || labels.shape[0] != count ||
      (!one_hot && labels.values.size() != count) || (regression && !labels.words.empty())) {
    return failure{wrong_shape(
        labels, std::to_string(count) + " labels, one for each example in " + inputs.file)};
  }
  if (one_hot) {
    if (auto done = take_positions(labels); !done) return failure{done.error()};
  }
  if (!regression) {
    if (auto done = check_whole(labels); !done) return failure{done.error()};
  }
  dataset out;
  out.features = inputs.values.size() / count;
  out.classes = regression ? 0 : 1;
  out.stored_as_bytes = inputs.type.kind == 'u' && inputs.type.bytes == 1;
  out.inputs = std::move(inputs.values);
  out.targets = std::move(labels.values);
  out.class_names = std::move(labels.words);
  out.shape.assign(inputs.shape.begin() + 1, inputs.shape.end());
  return out;
}

result<std::monostate, data_error> number_classes(std::initializer_list<dataset*> sets) {
  const auto has_words = [](const dataset* d) { return !d->class_names.empty(); };
  if (std::ranges::any_of(sets, has_words)) {
    const auto numbers = std::ranges::find_if_not(sets, has_words);
    if (numbers != sets.end() && (*numbers)->size() > 0) {
      return failure{data_error{.expected = "labels to learn and to test on that are all words, or "
                                            "all numbers",
                                .found = "text mixed with numbers"}};
    }
    unite_words(sets);
    return std::monostate{};
  }
  std::set<float> labels;
  for (const dataset* one : sets) labels.insert(one->targets.begin(), one->targets.end());
  if (labels.size() > classes_max) {
    return failure{data_error{.expected = "at most " + std::to_string(classes_max) +
                                          " classes (to learn real numbers: data.regression true)",
                              .found = std::to_string(labels.size())}};
  }
  const bool from_zero = *labels.begin() == 0 && *labels.rbegin() < static_cast<float>(classes_max);
  for (dataset* one : sets) {
    one->classes = from_zero ? static_cast<std::size_t>(*labels.rbegin()) + 1 : labels.size();
    if (from_zero) continue;
    const std::vector<float> order(labels.begin(), labels.end());
    for (float& y : one->targets) {
      y = static_cast<float>(std::ranges::lower_bound(order, y) - order.begin());
    }
    std::ranges::transform(order, std::back_inserter(one->class_names), plain_text);
  }
  return std::monostate{};
}

}  // namespace starling::optimizers

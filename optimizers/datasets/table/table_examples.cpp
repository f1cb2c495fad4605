#include "optimizers/datasets/table/table_examples.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <memory>
#include <numeric>
#include <optional>
#include <span>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/core/data/split.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/table/left_out_rows.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;
using rows = std::span<const std::uint32_t>;

std::string printed(float x) {
  std::array<char, 32> buffer{};
  const auto end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), x).ptr;
  return {buffer.data(), end};
}

/// Whether the last cell of a column is the sum of those above, but for what rounding took.
/// `beyond`: it is larger than each of them.
bool adds_up(const table_values& table, std::size_t column, bool& beyond) {
  constexpr double lost = 1e-3;
  const double last = table.at(table.rows - 1, column);
  if (std::isnan(last)) return true;
  double sum = 0;
  double most = 0;
  for (std::size_t row = 0; row + 1 < table.rows; ++row) {
    const double x = table.at(row, column);
    if (std::isnan(x)) continue;
    sum += x;
    most = std::max(most, std::abs(x));
  }
  beyond = beyond || std::abs(last) > most;
  return std::abs(last - sum) <= lost * std::abs(last);
}

/// Whether the last row is the total of the others, as spreadsheets have it.
bool ends_in_total(const table_values& table, const column_roles& roles) {
  constexpr std::size_t rows_min = 5;
  if (table.rows <= rows_min) return false;
  auto columns = roles.inputs;
  columns.push_back(roles.label);
  bool beyond = false;
  return std::ranges::all_of(columns,
                             [&](std::size_t column) {
                               if (!table.columns[column].words)
                                 return adds_up(table, column, beyond);
                               const float last = table.at(table.rows - 1, column);
                               for (std::size_t row = 0; row + 1 < table.rows; ++row) {
                                 if (table.at(row, column) == last) return false;
                               }
                               return true;
                             }) &&
         beyond;
}

/// What becomes of one column.
struct input_column {
  std::size_t column = 0;
  bool words = false;
  /// Of numbers, in the training rows; NaN where none is missing.
  float median = std::numeric_limits<float>::quiet_NaN();
  bool marks = false;                 ///< Another input says where one is missing.
  std::vector<std::size_t> places{};  ///< Of words, by their number: their input, or `width`.
  std::size_t width = 1;              ///< How many inputs it makes.
};

/// The median of the training rows; whether any of them lacks a number.
void look_at_numbers(const table_values& table, rows train, input_column& out) {
  std::vector<float> filled;
  filled.reserve(train.size());
  for (const auto row : train) {
    if (const float x = table.at(row, out.column); !std::isnan(x)) filled.push_back(x);
  }
  out.marks = filled.size() < train.size();
  out.width = out.marks ? 2 : 1;
  out.median = 0;
  if (filled.empty()) return;
  const auto middle = filled.begin() + static_cast<std::ptrdiff_t>(filled.size() / 2);
  std::ranges::nth_element(filled, middle);
  out.median = *middle;
  if (filled.size() % 2 == 0) {
    out.median = std::midpoint(*std::max_element(filled.begin(), middle), *middle);
  }
}

/// Only words of training rows become inputs, in sorted order; where one is missing, so says
/// another.
void look_at_words(const table_values& table, rows train, input_column& out) {
  const auto& words = table.columns[out.column].book.words();
  std::vector<bool> seen(words.size());
  for (const auto row : train) {
    const float x = table.at(row, out.column);
    if (std::isnan(x)) {
      out.marks = true;
    } else {
      seen[static_cast<std::size_t>(x)] = true;
    }
  }
  std::vector<std::size_t> order(words.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::sort(order, {}, [&](std::size_t i) { return std::string_view(words[i]); });
  out.width = 0;
  out.places.resize(words.size());
  for (const std::size_t i : order) {
    if (seen[i]) out.places[i] = out.width++;
  }
  out.width += out.marks ? 1 : 0;
  for (std::size_t i = 0; i < seen.size(); ++i) {
    if (!seen[i]) out.places[i] = out.width;
  }
}

std::vector<input_column> look_at(const table_values& table, const column_roles& roles,
                                  rows train) {
  std::vector<input_column> all;
  for (const std::size_t column : roles.inputs) {
    auto& one = all.emplace_back();
    one.column = column;
    one.words = table.columns[column].words;
    if (one.words) {
      look_at_words(table, train, one);
    } else if (table.columns[column].filled < table.rows) {
      look_at_numbers(table, train, one);
    }
  }
  return all;
}

std::vector<std::string> names_of(const table_values& table, const std::vector<input_column>& all) {
  std::vector<std::string> names;
  for (const auto& one : all) {
    const auto& column = table.columns[one.column];
    const std::size_t first = names.size();
    names.resize(first + one.width, column.name);
    for (std::size_t i = 0; i < one.places.size(); ++i) {
      if (one.places[i] < one.width) names[first + one.places[i]] += "=" + column.book.words()[i];
    }
    if (one.marks) names.back() += " missing";
  }
  return names;
}

/// Writes the inputs of one row to `out`, which holds zeros.
void write_row(const table_values& table, std::size_t row, const std::vector<input_column>& all,
               float* out) {
  for (const auto& one : all) {
    const float x = table.at(row, one.column);
    if (std::isnan(x)) {
      if (!one.words) *out = one.median;
      if (one.marks) out[one.width - 1] = 1;
    } else if (!one.words) {
      *out = x;
    } else if (const std::size_t place = one.places[static_cast<std::size_t>(x)];
               place < one.width) {
      out[place] = 1;
    }
    out += one.width;
  }
}

/// Turns the label's cells into the numbers of classes, and names these.
std::vector<float> classify(const table_values& table, const column_roles& roles, rows labelled,
                            std::vector<std::string>& names) {
  const auto& column = table.columns[roles.label];
  std::vector<float> values;
  for (const auto row : labelled) values.push_back(table.at(row, roles.label));
  std::ranges::sort(values);
  values.erase(std::unique(values.begin(), values.end()), values.end());
  if (column.words) {
    const auto& words = column.book.words();
    std::ranges::sort(
        values, {}, [&](float x) { return std::string_view(words[static_cast<std::size_t>(x)]); });
    std::vector<float> place(words.size());
    for (std::size_t i = 0; i < values.size(); ++i) {
      names.push_back(words[static_cast<std::size_t>(values[i])]);
      place[static_cast<std::size_t>(values[i])] = static_cast<float>(i);
    }
    return place;
  }
  for (const float x : values) names.push_back(printed(x));
  return values;
}

/// The examples of one half.
std::shared_ptr<dataset> pick(const table_values& table, const column_roles& roles,
                              const std::vector<input_column>& all, rows half,
                              const dataset& like) {
  auto out = std::make_shared<dataset>(like);
  out->inputs.resize(half.size() * out->features);
  out->targets.reserve(half.size());
  float* to = out->inputs.data();
  for (const auto row : half) {
    write_row(table, row, all, to);
    to += out->features;
    out->targets.push_back(table.at(row, roles.label));
  }
  return out;
}

void number_classes(const std::vector<float>& places, bool words, dataset& out) {
  for (float& y : out.targets) {
    y = words ? places[static_cast<std::size_t>(y)]
              : static_cast<float>(std::ranges::lower_bound(places, y) - places.begin());
  }
}

/// "classes with one row each: 'aash'", which may be slips; empty where there are none.
std::string rare_classes(const dataset& train, const dataset& test) {
  constexpr std::size_t examples_min = 20;
  constexpr std::size_t named_max = 3;
  if (train.classes == 0 || train.size() + test.size() < examples_min) return "";
  std::vector<std::size_t> times(train.classes);
  for (const auto* half : {&train, &test}) {
    for (const float y : half->targets) ++times[static_cast<std::size_t>(y)];
  }
  std::string names;
  std::size_t count = 0;
  for (std::size_t i = 0; i < times.size(); ++i) {
    if (times[i] != 1 || ++count > named_max) continue;
    names += (names.empty() ? "'" : ", '") + train.class_names[i] + "'";
  }
  if (count == 0) return names;
  return "classes with one row each: " + names + (count > named_max ? ", …" : "");
}

/// Where the name stands: as it is written, else in either letter case.
std::optional<std::size_t> find_given_name(const std::vector<std::string>& names,
                                           const std::string& name) {
  auto at = std::ranges::find(names, name);
  if (at == names.end()) at = std::ranges::find(names, in_small_letters(name), in_small_letters);
  if (at == names.end()) return std::nullopt;
  return static_cast<std::size_t>(at - names.begin());
}

/// Scales as somebody has written down, whatever the examples show.
void take_given(const std::vector<starling::dataset::given_scale>& given, const dataset& like,
                data_split& out) {
  out.scaling = alike(like.features, 0, 1);
  for (const auto& one : given) {
    const float factor = factor_for(one.deviation);
    const bool is_target = one.name == like.target_name;
    if (const auto at = find_given_name(like.feature_names, one.name); at && !is_target) {
      out.scaling.offset[*at] = one.mean;
      out.scaling.factor[*at] = factor;
    } else if (like.classes == 0) {
      out.target = {one.mean, factor};
    }
  }
}

void scale(const starling::dataset::csv& options, const std::vector<input_column>& all,
           dataset& train, dataset& test, data_split& out) {
  using starling::dataset::scaling;
  const auto how = options.scale == scaling::found_out ? scaling::standard : options.scale;
  if (how == scaling::given) {
    take_given(options.given, train, out);
  } else {
    out.scaling = find_scaling(train, how);
    out.target = find_target_scaling(train, how);
  }
  for (dataset* half : {&train, &test}) {
    apply(out.scaling, *half);
    apply(out.target, *half);
  }
  if (std::ranges::all_of(all, [](const auto& c) { return std::isnan(c.median); })) return;
  for (const auto& one : all) {
    const std::size_t first = out.scaling.missing.size();
    out.scaling.missing.resize(first + one.width, std::numeric_limits<float>::quiet_NaN());
    if (!one.words) out.scaling.missing[first] = one.median;
  }
}

std::string unlabelled_rows(const table_values& table, std::size_t label, std::size_t end) {
  std::vector<std::uint64_t> lines;
  for (std::size_t row = 0; row < end; ++row) {
    if (std::isnan(table.at(row, label))) lines.push_back(table.lines.at(row));
  }
  return "left out: " + std::to_string(lines.size()) + (lines.size() == 1 ? " row" : " rows") +
         " without a label, on " + lines_text(lines);
}

std::optional<data_error> check_example_size(const starling::dataset::csv& options,
                                             std::uint64_t examples, std::uint64_t features) {
  const std::uint64_t numbers = examples * features;
  if (numbers <= elements_max) {
    return memory_error(options.path.string(), (numbers + examples) * sizeof(float));
  }
  return data_error{.file = options.path.string(),
                    .expected = "at most " + std::to_string(elements_max) +
                                " numbers, those for words among them",
                    .found = std::to_string(numbers),
                    .unit = data_error::place::line};
}

}  // namespace

bool has_total_row(const table_values& table, const column_roles& roles,
                   const starling::dataset::csv& options) {
  const bool as_stored =
      std::ranges::any_of(options.columns, [](const auto& c) { return c.name == "*"; });
  return !as_stored && table.may_have_total && ends_in_total(table, roles);
}

result<data_split, data_error> make_examples(const table_values& table, const column_roles& roles,
                                             const starling::dataset::csv& options,
                                             std::uint64_t seed) {
  std::vector<std::uint32_t> labelled;
  labelled.reserve(table.rows);
  const bool total = has_total_row(table, roles, options);
  const std::size_t rows = table.rows - (total ? 1 : 0);
  for (std::size_t row = 0; row < rows; ++row) {
    if (!std::isnan(table.at(row, roles.label)))
      labelled.push_back(static_cast<std::uint32_t>(row));
  }
  auto order = draw_split(labelled.size(), options.test_fraction, seed);
  if (!order) return failure{order.error()};
  for (auto* half : {&order->train, &order->test}) {
    for (auto& row : *half) row = labelled[row];
  }
  const auto all = look_at(table, roles, order->train);
  dataset like;
  like.name = options.path.stem().string();
  like.feature_names = names_of(table, all);
  like.target_name = table.columns[roles.label].name;
  like.features = like.feature_names.size();
  like.shape = options.shape;
  like.reader = options.reader;
  std::vector<float> places;
  if (!options.regression) {
    places = classify(table, roles, labelled, like.class_names);
    like.classes = like.class_names.size();
  }
  if (auto wrong = check_example_size(options, labelled.size(), like.features)) {
    return failure{*std::move(wrong)};
  }
  const auto train = pick(table, roles, all, order->train, like);
  const auto test = pick(table, roles, all, order->test, like);
  for (const auto& half : {train, test}) {
    if (!options.regression) number_classes(places, table.columns[roles.label].words, *half);
  }
  data_split out{train, test};
  out.cell_units = cell_units_of(table, options);
  if (auto rare = rare_classes(*train, *test); !rare.empty()) {
    out.remarks.push_back(std::move(rare));
  }
  for (const auto& one : options.given) {
    const bool there = find_given_name({like.target_name}, one.name) ||
                       find_given_name(like.feature_names, one.name);
    if (there || options.scale != starling::dataset::scaling::given) continue;
    return failure{data_error{.file = options.path.string(),
                              .expected = "data.given: columns of numbers that are learned from",
                              .found = "'" + one.name + "'",
                              .unit = data_error::place::line}};
  }
  scale(options, all, *train, *test, out);
  std::string filled;
  for (const auto& one : all) {
    if (std::isnan(one.median)) continue;
    const auto& column = table.columns[one.column];
    filled += (filled.empty() ? "missing: " : ", ") + std::to_string(table.rows - column.filled) +
              " in '" + column.name + "', taken as " + printed(one.median);
  }
  if (!filled.empty()) out.remarks.push_back(std::move(filled));
  if (total) out.remarks.emplace_back("left out: the last row, which adds up the others");
  if (rows > labelled.size()) {
    out.remarks.push_back(attributed(out.causes, {run_cause::rows_left_out, like.target_name},
                                     unlabelled_rows(table, roles.label, rows)));
  }
  return out;
}

}  // namespace starling::optimizers

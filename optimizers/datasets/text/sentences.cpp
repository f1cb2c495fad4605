#include "optimizers/datasets/text/sentences.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/split.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/csv.hpp"
#include "optimizers/datasets/table/dialect.hpp"
#include "optimizers/datasets/table/row_draws.hpp"

namespace starling::optimizers {

namespace {

using messages::failure;
using messages::result;

struct text_column {
  std::string name;
  std::vector<std::string> cells{};
  std::set<std::string> values{};  ///< At most one more than `classes_max`.
  std::size_t bytes = 0;
  std::uint64_t empty_in = 0;  ///< The first line in which it has nothing; 0: none.
};

result<std::vector<text_column>, table_fault> columns_of(std::string bytes,
                                                         const starling::dataset::sentences& o) {
  const auto decoded = open_table(std::move(bytes), {.separator = o.separator,
                                                     .decimal = '.',
                                                     .header = o.header,
                                                     .encoding = o.encoding,
                                                     .sheet = o.sheet,
                                                     .reader = o.reader});
  if (!decoded) return failure{decoded.error()};
  auto written = decoded->options;
  auto how = dialect_of(*decoded, written);
  if (written.separator == 0 && how &&
      (how->separator == ' ' || how->names.size() == 1)) {  // blanks and commas are the text's own
    written.separator = '\t';
    how = find_dialect(decoded->text, written);
  }
  if (!how) return failure{how.error()};
  std::vector<text_column> all;
  for (const auto& name : how->names) all.push_back({name});
  table_records records(decoded->text, how->separator, how->rows);
  for (std::uint64_t rows = 1;; ++rows) {
    const auto more = records.next();
    if (!more) return failure{more.error()};
    if (!*more) break;
    if (records.columns() != all.size()) {
      return failure{table_fault{
          records.line(),
          std::to_string(all.size()) + " columns; a text with the separator in it wants quotes",
          std::to_string(records.columns())}};
    }
    if (rows * o.length > elements_max) {
      return failure{table_fault{records.line(), "rows × data.length of at most 2^30", "more"}};
    }
    for (std::size_t i = 0; i < all.size(); ++i) {
      auto& column = all[i];
      const auto& cell = column.cells.emplace_back(records.field(i));
      column.bytes += cell.size();
      if (column.values.size() <= classes_max) column.values.insert(cell);
      if (cell.empty() && column.empty_in == 0) column.empty_in = records.line();
    }
  }
  if (all.empty() || all.front().cells.empty()) {
    return failure{table_fault{0, "at least one row", "none"}};
  }
  return all;
}

/// Takes the column of the classes out of `all`, which keeps one at least.
std::optional<text_column> take_label(std::vector<text_column>& all, const std::string& name) {
  const auto variety = [](const text_column& c) {
    return std::pair(c.values.size() < 2 ? classes_max + 2 : c.values.size(), c.bytes);
  };
  const auto found = name.empty() ? std::ranges::min_element(all, {}, variety)
                                  : std::ranges::find(all, name, &text_column::name);
  if (all.size() < 2 || found == all.end()) return std::nullopt;
  auto label = std::move(*found);
  all.erase(found);
  return label;
}

std::optional<table_fault> number_classes(const text_column& label, dataset& out) {
  const std::string where = " in '" + label.name + "'";
  if (label.empty_in != 0) return table_fault{label.empty_in, "a class" + where, "none"};
  if (label.values.size() > classes_max) {
    return table_fault{0, "at most " + std::to_string(classes_max) + " classes" + where, "more"};
  }
  out.target_name = label.name;
  std::map<std::string, std::vector<std::size_t>> rows;  // "Spam" is "spam"
  for (std::size_t i = 0; i < out.size(); ++i) rows[in_small_letters(label.cells[i])].push_back(i);
  for (const auto& [spelling, own] : rows) {
    for (const std::size_t i : own) out.targets[i] = static_cast<float>(out.classes);
    out.class_names.push_back(label.cells[own.front()]);
    ++out.classes;
  }
  return std::nullopt;
}

data_error fault_in(const starling::dataset::sentences& options, const table_fault& fault) {
  return {options.path.string(), fault.line, fault.expected, fault.found, data_error::place::line};
}

result<data_split, data_error> split_sentences(const dataset& all,
                                               const starling::dataset::sentences& options,
                                               std::uint64_t seed) {
  if (options.reader == reader_version::v3) {
    auto halves = split_by_row(all, options.test_fraction, seed);
    halves.is_split_by_hash = true;
    // The hashes of a handful of rows may all fall on one side.
    if (halves.train->size() > 0 && halves.test->size() > 0) return halves;
  }
  return split(all, options.test_fraction, seed);
}

}  // namespace

result<dataset, data_error> read_sentences(std::string bytes,
                                           const starling::dataset::sentences& options,
                                           bool or_unlabelled) {
  auto columns = columns_of(std::move(bytes), options);
  if (!columns) return failure{fault_in(options, columns.error())};
  const auto label = take_label(*columns, options.label);
  if (!label && !or_unlabelled) {
    std::string names;
    for (const auto& one : *columns) names += (names.empty() ? "'" : ", '") + one.name + "'";
    const auto wanted = options.label.empty() ? "one of classes" : "'" + options.label + "'";
    return failure{fault_in(options, {0, "a column of texts and " + wanted, names})};
  }
  const auto& longest = *std::ranges::max_element(*columns, {}, &text_column::bytes);
  if (longest.bytes == 0) return failure{fault_in(options, {0, "a column of texts", "empty ones"})};
  const auto& texts = longest.cells;
  if (auto wrong =
          memory_error(options.path.string(), texts.size() * options.length * sizeof(float))) {
    return failure{*std::move(wrong)};
  }
  dataset out;
  out.name = options.path.filename().string();
  out.features = options.length;
  out.shape = {1, options.length, 1};
  out.targets.resize(texts.size());
  out.inputs.resize(texts.size() * options.length);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const std::string text = in_small_letters(texts[i]).substr(0, options.length);
    std::ranges::transform(text, &out.inputs[i * options.length], [](char c) {
      return static_cast<float>(static_cast<unsigned char>(c));
    });
  }
  if (!label) return out;
  if (const auto wrong = number_classes(*label, out)) return failure{fault_in(options, *wrong)};
  return out;
}

result<data_split, data_error> load_sentences(const starling::dataset::sentences& options,
                                              std::uint64_t seed) {
  auto bytes = read_table_bytes(options.path, options.reader);
  if (!bytes) return failure{bytes.error()};
  const auto all = read_sentences(*std::move(bytes), options);
  if (!all) return failure{all.error()};
  const std::string where = " classes in '" + all->target_name + "'";
  if (all->classes < 2) return failure{fault_in(options, {0, "two or more" + where, "one"})};
  auto out = split_sentences(*all, options, seed);
  if (!out) return out;
  out->remarks.push_back("read " + all->name + ": " + std::to_string(all->size()) +
                         " texts; learns the " + std::to_string(all->classes) + where);
  std::vector<std::size_t> counts(all->classes);
  for (const float label : all->targets) ++counts[static_cast<std::size_t>(label)];
  if (const auto rare = std::ranges::find(counts, 1); rare != counts.end()) {
    out->remarks.push_back("class '" +
                           all->class_names[static_cast<std::size_t>(rare - counts.begin())] +
                           "' has one row: is it mistyped, or a header below a title?");
  }
  return out;
}

}  // namespace starling::optimizers

#include "optimizers/datasets/declared/declared_table.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <limits>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "optimizers/core/data/scaling.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/dialect.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

namespace {

using messages::failure;
using messages::result;
using starling::dataset::declared_column;

/// How a table is written, as far as its options and its first line show.
result<table_dialect, table_fault> dialect_of_first_line(const table_text& table) {
  table_dialect how;
  how.decimal = table.options.decimal == ',' ? ',' : '.';
  for (const auto& name : table.names) how.names.push_back(one_spelling(name));
  if (!how.names.empty()) return how;
  how.header = table.options.header != starling::dataset::csv::first_row::data;
  how.separator = table.options.separator;
  if (how.separator == '\0' && how.header) {
    const auto line = std::string_view(table.text).substr(0, table.text.find_first_of("\r\n"));
    const auto times = [line](char sign) { return std::ranges::count(line, sign); };
    constexpr std::string_view separators = ",;\t|";
    how.separator = *std::ranges::max_element(separators, {}, times);
  }
  if (how.separator == '\0') how.separator = ',';
  table_records records(table.text, how.separator);
  const auto found = records.next();
  if (!found) return failure{found.error()};
  if (!*found) return failure{table_fault{0, "a table", "an empty file"}};
  for (std::size_t i = 0; i < records.columns(); ++i) {
    how.names.push_back(how.header ? one_spelling(records.field(i)) : std::to_string(i + 1));
  }
  if (how.header) how.rows = records.end();
  return how;
}

std::string yaml_string(const std::string& text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
  }
  return out + '"';
}

std::string schema_template(const std::vector<std::string>& names, std::size_t label,
                            bool regression) {
  constexpr std::size_t columns_shown_max = 100;
  std::string text =
      "none. Complete this template from public knowledge, not from the rows, and remove the "
      "columns that you do not need:\n"
      "privacy:\n";
  if (!regression) {
    text += "  classes: [FIRST, SECOND]  # the values of " + yaml_string(names[label]) + '\n';
  }
  text += "  columns:  # for a column of words, write {name: NAME, words: [FIRST, SECOND]}";
  for (std::size_t i = 0; i < std::min(names.size(), columns_shown_max); ++i) {
    if (i == label && !regression) continue;
    text += "\n    - {name: " + yaml_string(names[i]) + ", mean: MEAN, deviation: DEVIATION" +
            (i == label ? "}" : ", fill: FILL}");
  }
  return text;
}

/// Turns records into examples.
class declared_reader {
 public:
  declared_reader(const table_dialect& how, const starling::dataset::csv& options,
                  const declared_schema& schema)
      : how_(how), options_(options), schema_(schema), factors_(how.names.size(), 1) {}

  std::optional<table_fault> find_columns() {
    if (auto wrong = find_label()) return wrong;
    if (schema_.columns.empty() || (!options_.regression && schema_.classes.size() < 2)) {
      return table_fault{0,
                         options_.regression ? "privacy.columns, which a private table needs"
                                             : "privacy.columns and two or more privacy.classes, "
                                               "which a private table needs",
                         schema_template(how_.names, label_, options_.regression),
                         {run_cause::undeclared_columns}};
    }
    for (const auto& said : options_.columns) {
      const auto at = find_column(how_.names, said.name);
      if (!at) return at.error();
      factors_[*at] = said.factor;
    }
    for (const auto& column : schema_.columns) {
      if (auto wrong = add_column(column)) return wrong;
    }
    if (inputs_.empty()) return table_fault{0, "a column besides the label", "none declared"};
    rows_.name = options_.path.stem().string();
    rows_.features = rows_.feature_names.size();
    rows_.shape = options_.shape;
    rows_.reader = options_.reader;
    rows_.target_name = how_.names[label_];
    if (!options_.regression) rows_.class_names = schema_.classes;
    rows_.classes = rows_.class_names.size();
    return std::nullopt;
  }

  std::optional<table_fault> add_row(const table_records& record) {
    if (record.columns() != how_.names.size()) {
      return table_fault{record.line(), std::to_string(how_.names.size()) + " columns",
                         std::to_string(record.columns())};
    }
    const auto target = target_of(record);
    if (!target) return target.error();
    if (std::isnan(*target)) {
      ++left_out_;
      return std::nullopt;
    }
    if (rows_.inputs.size() + rows_.features > elements_max) {
      return table_fault{record.line(), "at most " + std::to_string(elements_max) + " numbers",
                         "more"};
    }
    rows_.targets.push_back(*target);
    for (const auto& [at, column] : inputs_) {
      if (!column->words.empty()) {
        add_word(record.field(at), column->words);
        continue;
      }
      const auto x = number_at(record, at);
      if (!x) return x.error();
      rows_.inputs.push_back(std::isnan(*x) ? fill_of(*column) : *x);
    }
    return std::nullopt;
  }

  data_split without_rows() && {
    out_.train = std::make_shared<dataset>(std::move(rows_));
    out_.test = out_.train;
    return std::move(out_);
  }

  result<data_split, table_fault> finish() && {
    if (rows_.size() == 0) {
      return failure{table_fault{0,
                                 "rows with a declared label in column '" + how_.names[label_] +
                                     "' (data.label names another)",
                                 "none",
                                 {run_cause::undeclared_level, how_.names[label_]}}};
    }
    apply(out_.scaling, rows_);
    apply(out_.target, rows_);
    if (left_out_ > 0) {
      out_.remarks.push_back("rows left out for a missing or undeclared label: " +
                             std::to_string(left_out_));
    }
    if (undeclared_ > 0) {
      out_.remarks.push_back("cells with a word that privacy.columns does not declare: " +
                             std::to_string(undeclared_));
    }
    out_.train = std::make_shared<dataset>(std::move(rows_));
    return std::move(out_);
  }

 private:
  static constexpr float absent = std::numeric_limits<float>::quiet_NaN();

  static float fill_of(const declared_column& column) {
    return static_cast<float>(column.fill.value_or(column.mean));
  }

  std::optional<table_fault> find_label() {
    const auto choice = choose_columns(how_.names, {.label = options_.label});
    if (!choice) return choice.error();
    std::size_t last = how_.names.size() - 1;
    while (last > 0 && how_.names[last].empty()) --last;  // separators at the end of each line
    label_ = choice->label.value_or(last);
    return std::nullopt;
  }

  std::optional<table_fault> add_column(const declared_column& column) {
    const auto at = find_column(how_.names, column.name);
    if (!at) return at.error();
    const auto& name = how_.names[*at];
    const auto offset = static_cast<float>(column.mean);
    const auto factor = static_cast<float>(1 / column.deviation);
    if (*at == label_ && options_.regression && column.words.empty()) {
      out_.target = {offset, factor};
      return std::nullopt;
    }
    const auto same = [&](const auto& input) { return input.first == *at; };
    if (*at == label_ || std::ranges::any_of(inputs_, same)) {
      return table_fault{
          0, "each input once in privacy.columns",
          "'" + name +
              (*at == label_ ? "', which is the label (data.label names another)" : "' twice")};
    }
    inputs_.emplace_back(*at, &column);
    if (column.words.empty()) add_input(name, offset, factor, fill_of(column));
    for (const auto& word : column.words) {
      add_input(std::string(name).append("=").append(word), 0, 1, absent);
    }
    return std::nullopt;
  }

  void add_input(std::string name, float offset, float factor, float fill) {
    rows_.feature_names.push_back(std::move(name));
    out_.scaling.offset.push_back(offset);
    out_.scaling.factor.push_back(factor);
    out_.scaling.missing.push_back(fill);
  }

  /// NaN where the cell is empty.
  [[nodiscard]] result<float, table_fault> number_at(const table_records& record,
                                                     std::size_t at) const {
    const auto cell = record.field(at);
    if (is_missing(cell)) return absent;
    // 1,234 may be a fraction or thousands, and the other rows must not decide that.
    const bool ambiguous = options_.decimal == '\0' && cell.find(',') != std::string_view::npos;
    if (const auto x = read_number(cell, how_.decimal); x && !ambiguous) return *x * factors_[at];
    if (const auto truth = read_boolean(cell)) return *truth ? 1.0F : 0.0F;
    return failure{table_fault{record.line(),
                               "a number in column '" + how_.names[at] +
                                   "' (else set data.decimal, or declare the column's words)",
                               "something else",
                               {run_cause::ambiguous_number, how_.names[at]}}};
  }

  /// NaN where the row has no usable label.
  [[nodiscard]] result<float, table_fault> target_of(const table_records& record) const {
    if (options_.regression) return number_at(record, label_);
    const auto at = find_word(schema_.classes, one_spelling(record.field(label_)));
    return at ? static_cast<float>(*at) : absent;
  }

  void add_word(std::string_view cell, const std::vector<std::string>& words) {
    const auto at = find_word(words, one_spelling(cell));
    if (!at && !is_missing(cell)) ++undeclared_;
    for (std::size_t i = 0; i < words.size(); ++i) rows_.inputs.push_back(at == i ? 1.0F : 0.0F);
  }

  const table_dialect& how_;
  const starling::dataset::csv& options_;
  const declared_schema& schema_;
  std::vector<float> factors_;  ///< By column of the file.
  std::size_t label_ = 0;
  std::vector<std::pair<std::size_t, const declared_column*>> inputs_;
  dataset rows_;
  data_split out_;
  std::size_t left_out_ = 0;
  std::size_t undeclared_ = 0;
};

result<data_split, table_fault> read_declared_rows(std::string bytes,
                                                   const starling::dataset::csv& options,
                                                   const declared_schema& schema) {
  if (!options.variables.empty() || !options.derive.empty() || !options.where.empty()) {
    return failure{
        table_fault{0,
                    "privacy.columns alone in a private run, because one row could "
                    "stop a check or an expression",
                    options.where.empty() ? "data.variables or data.derive" : "data.where",
                    {run_cause::bad_setting}}};
  }
  if (!options.group.empty() || options.validation_fraction > 0 || options.detect_regression ||
      options.in_memory) {
    return failure{table_fault{
        0,
        "a file and privacy.columns alone in a private run, because nothing may follow from its "
        "rows",
        "data.group, data.validation_fraction, data.detect_regression or a table in memory",
        {run_cause::bad_setting}}};
  }
  auto table = open_stored_table(std::move(bytes), options);
  if (!table) return failure{table.error()};
  // One stray byte would change how the words of all other rows are read.
  if (options.encoding.empty() && !table->encoding.starts_with("utf")) {
    return failure{table_fault{0, "UTF-8, or data.encoding", "other bytes"}};
  }
  auto how = dialect_of_first_line(*table);
  if (how && (options.stored_mapping || !mapping_file_of(options).empty())) {
    table = modules().prepare_table(*std::move(table), &*how);
    if (!table) return failure{table.error()};
    how = dialect_of_first_line(*table);
  }
  if (!how) return failure{how.error()};
  declared_reader reader(*how, options, schema);
  if (auto wrong = reader.find_columns()) return failure{*std::move(wrong)};
  table_records records(table->text, how->separator, how->rows);
  for (;;) {
    const auto found = records.next();
    if (!found) return failure{found.error()};
    if (!*found) return std::move(reader).finish();
    if (auto wrong = reader.add_row(records)) return failure{*std::move(wrong)};
  }
}

}  // namespace

result<data_split, data_error> read_declared_table(std::string bytes,
                                                   const starling::dataset::csv& options,
                                                   const declared_schema& schema) {
  auto read = read_declared_rows(std::move(bytes), options, schema);
  if (read) return *std::move(read);
  const auto& fault = read.error();
  return failure{data_error{options.path.string(), fault.line, fault.expected, fault.found,
                            data_error::place::line, fault.why}};
}

result<data_split, data_error> empty_declared_table(starling::dataset::csv options,
                                                    const declared_schema& schema) {
  table_dialect how;
  for (const auto& column : schema.columns) how.names.push_back(column.name);
  if (options.label.find_first_not_of("0123456789") == std::string::npos) options.label = "label";
  if (!find_column(how.names, options.label)) how.names.push_back(options.label);
  options.columns.clear();
  declared_reader reader(how, options, schema);
  if (const auto wrong = reader.find_columns())
    return failure{data_error{.expected = wrong->expected, .found = wrong->found}};
  return std::move(reader).without_rows();
}

}  // namespace starling::optimizers

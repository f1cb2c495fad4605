#include "optimizers/datasets/schema/fit_table.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/core/data/table_schema.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/dialect.hpp"
#include "optimizers/datasets/table/table_values.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;
using use = starling::dataset::column::use;

constexpr float unknown = std::numeric_limits<float>::quiet_NaN();

/// What one input is made of.
struct source {
  enum class kind : unsigned char { number, word, missing };
  std::size_t column = 0;  ///< In the file, then among those that are read.
  kind what = kind::number;
  std::string word{};
};

/// "sex=f" is the word "f" of the column "sex", unless a column has the whole name.
result<source, table_fault> find_source(const std::vector<std::string>& names,
                                        const column_index& index, const std::string& input) {
  constexpr std::string_view mark = " missing";
  if (const auto whole = index.find(input)) return source{*whole};
  if (input.ends_with(mark)) {
    const auto column = index.find(input.substr(0, input.size() - mark.size()));
    if (column) return source{*column, source::kind::missing};
  }
  for (auto at = input.find('='); at != std::string::npos; at = input.find('=', at + 1)) {
    const auto column = index.find(input.substr(0, at));
    if (column) return source{*column, source::kind::word, input.substr(at + 1)};
  }
  const auto column = find_column(names, input.substr(0, input.find('=')));
  return failure{table_fault{0, column.error().expected, column.error().found, column.error().why}};
}

/// A file's columns, as the schema wants them read.
struct plan_of_reading {
  column_choice choice;
  std::vector<source> sources;       ///< Shape: that of the schema's inputs.
  std::optional<std::size_t> label;  ///< Among those that are read.
};

/// The column with the truth: as the schema calls it, or as labels are called where it does not.
std::optional<std::size_t> find_label(const std::vector<std::string>& names,
                                      const std::string& said) {
  if (!said.empty()) {
    const auto found = find_column(names, said);
    return found ? std::optional(*found) : std::nullopt;
  }
  for (const char* usual : {"label", "target"}) {
    if (const auto found = find_column(names, usual)) return *found;
  }
  return std::nullopt;
}

/// Inputs without names are the columns beside the label, in their order.
result<std::vector<source>, table_fault> find_sources(const std::vector<std::string>& names,
                                                      const table_schema& schema,
                                                      std::optional<std::size_t> label) {
  std::vector<source> out;
  const column_index index(names);
  for (const auto& input : schema.inputs) {
    auto found = find_source(names, index, input);
    if (!found) return failure{found.error()};
    out.push_back(*std::move(found));
  }
  if (!schema.inputs.empty()) return out;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (i != label) out.push_back({i});
  }
  if (out.size() == schema.unnamed) return out;
  return failure{table_fault{
      0, std::to_string(schema.unnamed) + " columns of inputs",
      std::to_string(out.size()) + (label ? " besides the label" : ", none of them called label")}};
}

result<plan_of_reading, table_fault> plan_for(const std::vector<std::string>& names,
                                              const table_schema& schema, reader_version reader) {
  plan_of_reading out;
  out.choice.columns.resize(names.size(), {.read = false});
  const auto read = [&](std::size_t column, use type) {
    out.choice.columns[column] = {true, true, type};
  };
  out.label = find_label(names, schema.label);
  auto sources = find_sources(names, schema, out.label);
  if (!sources) return failure{sources.error()};
  out.sources = *std::move(sources);
  for (const auto& one : out.sources) {
    const bool known = out.choice.columns[one.column].read;
    if (one.what == source::kind::word) read(one.column, use::text);
    if (one.what == source::kind::number && !known) read(one.column, use::number);
  }
  for (const auto& one : out.sources) {  // of words, all may have been missing
    if (!out.choice.columns[one.column].read) read(one.column, use::text);
  }
  const auto& scaling = schema.scaling;
  // With reader 3, only a private run has no typed schema. It may declare a scale for any column.
  const bool is_declared = reader == reader_version::v3;
  for (std::size_t i = 0; i < out.sources.size(); ++i) {  // a column of 0 and 1 is never scaled
    const bool scaled =
        i < scaling.offset.size() && (scaling.offset[i] != 0 || scaling.factor[i] != 1);
    auto& column = out.choice.columns[out.sources[i].column];
    if (out.sources[i].what == source::kind::number)
      column.booleans = (!scaled || is_declared) && column.type == use::number;
  }
  if (out.label && out.choice.columns[*out.label].read) {
    return failure{table_fault{0, "a label that the model does not learn from",
                               "'" + names[*out.label] + "', one of its inputs"}};
  }
  if (out.label) read(*out.label, schema.classes.empty() ? use::number : use::text);
  std::vector<std::size_t> among_read(1);
  for (const auto& column : out.choice.columns)
    among_read.push_back(among_read.back() + (column.read ? 1 : 0));
  for (auto& one : out.sources) one.column = among_read[one.column];
  if (out.label) out.label = among_read[*out.label];
  return out;
}

/// Whether a table needs names above its columns: without a header they are called 1, 2, 3, and
/// inputs "3" or "3=ash".
bool has_names(const table_schema& schema) {
  return std::ranges::any_of(schema.inputs, [](const std::string& input) {
    return input.substr(0, input.find_first_of("= ")).find_first_not_of("0123456789") !=
           std::string::npos;
  });
}

/// How a file is written, and what is read from where.
struct found_columns {
  table_dialect how;
  plan_of_reading plan;
};

result<found_columns, table_fault> find_columns(const table_text& table,
                                                const table_schema& schema) {
  auto options = table.options;
  const auto look = [&]() -> result<found_columns, table_fault> {
    auto how = dialect_of(table, options);
    if (!how) return failure{how.error()};
    how->empty_rows = true;
    auto plan = plan_for(how->names, schema, options.reader);
    if (!plan) return failure{plan.error()};
    for (const auto& said : options.columns) {
      const auto at = find_column(how->names, said.name);
      if (at) plan->choice.columns[*at].factor = said.factor;
    }
    return found_columns{*std::move(how), *std::move(plan)};
  };
  if (!has_names(schema)) return look();
  using first_row = starling::dataset::csv::first_row;
  if (options.header == first_row::found_out) options.header = first_row::names;
  auto first = look();
  if (first || options.separator != '\0') return first;
  // Where a few rows do not show what parts them, the names do.
  for (const char separator : {',', ';', '\t', '|', ' '}) {
    options.separator = separator;
    if (auto found = look()) return found;
  }
  return first;
}

/// By the number of a word: the input that is 1 for it; nothing where none is.
using word_places = std::vector<std::optional<std::size_t>>;

class fitter {
 public:
  fitter(const table_values& table, const plan_of_reading& how, const table_schema& schema)
      : table_(table), how_(how), schema_(schema) {
    std::map<std::size_t, std::pair<std::vector<std::string>, std::vector<std::size_t>>> words;
    for (std::size_t i = 0; i < how.sources.size(); ++i) {
      if (how.sources[i].what != source::kind::word) continue;
      words[how.sources[i].column].first.push_back(how.sources[i].word);
      words[how.sources[i].column].second.push_back(i);
    }
    for (const auto& [column, known] : words) {
      auto& places = places_[column];
      for (const auto& word : table.columns[column].book.words()) {
        const auto at = find_word(known.first, word);
        places.push_back(at ? std::optional(known.second[*at]) : std::nullopt);
      }
    }
  }

  void write_inputs(dataset& out) const {
    out.features = how_.sources.size();
    out.inputs.resize(table_.rows * out.features);
    for (std::size_t row = 0; row < table_.rows; ++row) {
      float* to = out.inputs.data() + row * out.features;
      for (std::size_t i = 0; i < out.features; ++i) {
        const auto& from = how_.sources[i];
        const float x = table_.at(row, from.column);
        if (from.what == source::kind::number) to[i] = std::isnan(x) ? missing(i) : x;
        if (from.what == source::kind::missing) to[i] = std::isnan(x) ? 1 : 0;
      }
      for (const auto& [column, places] : places_) {
        const float x = table_.at(row, column);
        if (std::isnan(x)) continue;
        if (const auto at = places[static_cast<std::size_t>(x)]) to[*at] = 1;
      }
    }
  }

  void write_targets(dataset& out) const {
    out.targets.assign(table_.rows, unknown);
    if (!how_.label) return;
    word_places classes;
    for (const auto& word : table_.columns[*how_.label].book.words()) {
      classes.push_back(find_word(schema_.classes, word));
    }
    for (std::size_t row = 0; row < table_.rows; ++row) {
      const float y = table_.at(row, *how_.label);
      if (schema_.classes.empty() || std::isnan(y)) {
        out.targets[row] = y;
      } else if (const auto at = classes[static_cast<std::size_t>(y)]) {
        out.targets[row] = static_cast<float>(*at);
      }
    }
  }

  [[nodiscard]] std::vector<std::size_t> empty_rows() const {
    std::vector<std::size_t> rows;
    for (std::size_t row = 0; row < table_.rows; ++row) {
      const auto empty = [&](const source& from) {
        return std::isnan(table_.at(row, from.column));
      };
      if (std::ranges::all_of(how_.sources, empty)) rows.push_back(row);
    }
    return rows;
  }

  /// What the schema has no place for: "'colour' has words that were not learned from, in 2 rows:
  /// 'teal'".
  [[nodiscard]] std::vector<std::string> strangers() const {
    std::vector<std::string> out;
    const auto tell = [&](std::size_t column, const char* what, auto is_known) {
      constexpr std::size_t shown_max = 3;
      const auto& book = table_.columns[column].book;
      std::string names;
      std::size_t count = 0;
      std::size_t rows = 0;
      for (std::size_t i = 0; i < book.words().size(); ++i) {
        if (is_known(i)) continue;
        rows += book.times()[i];
        if (++count > shown_max) continue;
        names += (names.empty() ? "'" : ", '") + book.words()[i].substr(0, 40) + "'";
      }
      if (count == 0) return;
      out.push_back("'" + table_.columns[column].name + "' has " + what + ", in " +
                    std::to_string(rows) + (rows == 1 ? " row: " : " rows: ") + names +
                    (count > shown_max ? ", …" : ""));
    };
    for (const auto& [column, places] : places_) {
      tell(column, "words that were not learned from",
           [&known = places](std::size_t i) { return known[i].has_value(); });
    }
    if (how_.label && !schema_.classes.empty()) {
      const auto& words = table_.columns[*how_.label].book.words();
      tell(*how_.label, "classes that the model does not know",
           [&](std::size_t i) { return find_word(schema_.classes, words[i]).has_value(); });
    }
    return out;
  }

 private:
  /// What stands for a missing number; where none was missing before, the mean.
  [[nodiscard]] float missing(std::size_t input) const {
    const auto& s = schema_.scaling;
    if (input < s.missing.size() && !std::isnan(s.missing[input])) return s.missing[input];
    return input < s.offset.size() ? s.offset[input] : 0;
  }

  const table_values& table_;
  const plan_of_reading& how_;
  const table_schema& schema_;
  std::map<std::size_t, word_places> places_;  ///< By column.
};

/// Rejects a unit other than the schema's, and points out one that it has nothing to compare with.
std::optional<table_fault> check_cell_units(const table_values& table, const table_schema& schema,
                                            fitted_table& out) {
  for (const auto& column : table.columns) {
    if (column.words || column.unit.empty()) continue;
    const auto known = std::ranges::find_if(schema.cell_units, [&](const auto& entry) {
      return static_cast<bool>(find_column(std::vector{column.name}, entry.first));
    });
    if (known == schema.cell_units.end()) {
      out.remarks.push_back(
          "'" + column.name + "' is written in '" + column.unit +
          "', which is ignored: the model does not record the unit of training. If that was "
          "another one, convert the column or give its factor in data.columns");
    } else if (out.cell_units.contains(column.name) && known->second != column.unit) {
      return table_fault{0,
                         "'" + column.name + "' in '" + known->second +
                             "', the unit of training, or its factor in data.columns",
                         "'" + column.unit + "'"};
    }
  }
  return std::nullopt;
}

}  // namespace

result<fitted_table, data_error> fit_table_by_names(std::string bytes, const table_schema& schema,
                                                    const starling::dataset::csv& options) {
  const auto refuse = [&options](const table_fault& fault) {
    return failure{data_error{.file = options.path.string(),
                              .offset = fault.line,
                              .expected = fault.expected,
                              .found = fault.found,
                              .unit = data_error::place::line,
                              .why = fault.why}};
  };
  const auto decoded = open_table(std::move(bytes), options);
  if (!decoded) return refuse(decoded.error());
  const auto found = find_columns(*decoded, schema);
  if (!found) return refuse(found.error());
  const auto& [how, plan] = *found;
  const auto table = read_values(decoded->text, how, plan.choice);
  if (!table) return refuse(table.error());
  const std::uint64_t numbers = std::uint64_t{table->rows} * plan.sources.size();
  if (numbers > elements_max) {
    return refuse(
        {0, "at most " + std::to_string(elements_max) + " numbers, those for words among them",
         std::to_string(numbers)});
  }
  if (auto wrong = memory_error(options.path.string(), (numbers + table->rows) * sizeof(float))) {
    return failure{*std::move(wrong)};
  }
  const fitter fit(*table, plan, schema);
  fitted_table out;
  out.examples.name = options.path.stem().string();
  out.examples.classes = schema.classes.size();
  out.examples.class_names = schema.classes;
  out.examples.feature_names = schema.inputs;
  fit.write_inputs(out.examples);
  fit.write_targets(out.examples);
  apply(schema.scaling, out.examples);
  apply(schema.target, out.examples);
  if (plan.label) out.label = table->columns[*plan.label].name;
  out.remarks = fit.strangers();
  out.cell_units = cell_units_of(*table, options);
  if (const auto wrong = check_cell_units(*table, schema, out)) return refuse(*wrong);
  out.remarks.insert(out.remarks.end(), decoded->remarks.begin(), decoded->remarks.end());
  out.remarks.insert(out.remarks.end(), how.remarks.begin(), how.remarks.end());
  out.empty_rows = fit.empty_rows();
  return out;
}

}  // namespace starling::optimizers

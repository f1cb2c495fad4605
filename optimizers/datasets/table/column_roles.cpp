#include "optimizers/datasets/table/column_roles.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <string_view>
#include <utility>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

/// The filled cells of a column, ascending.
std::vector<float> sorted_cells(const table_values& table, std::size_t column) {
  std::vector<float> cells;
  cells.reserve(table.columns[column].filled);
  for (std::size_t row = 0; row < table.rows; ++row) {
    if (const float x = table.at(row, column); !std::isnan(x)) cells.push_back(x);
  }
  std::ranges::sort(cells);
  return cells;
}

std::size_t different(const table_values& table, std::size_t column) {
  if (table.columns[column].words) return table.columns[column].book.words().size();
  auto cells = sorted_cells(table, column);
  return static_cast<std::size_t>(std::unique(cells.begin(), cells.end()) - cells.begin());
}

struct uselessness {
  column_use use = column_use::input;
  std::string_view why{};

  [[nodiscard]] bool empty() const { return use == column_use::input; }
};

/// Why a column says nothing that could be learned; empty where it does.
uselessness useless(const table_values& table, std::size_t at) {
  constexpr std::size_t counted_min = 10;
  using enum column_use;
  const auto& column = table.columns[at];
  if (column.filled == 0) return {empty, "empty"};
  if (column.words) {
    const std::size_t words = column.book.words().size();
    const auto& first = column.first_word;
    const bool is_date = first.size() >= 10 && first[4] == '-' && first[7] == '-' &&
                         read_number(first.substr(0, 4), '.');
    if (is_date && (column.book.full() || words > category_words_max || words * 2 > column.filled))
      return {rare_values, "dates, of which data.derive can make numbers"};
    if (column.book.full() || words > category_words_max)
      return {rare_values, "more than 100 different words"};
    if (words * 2 > column.filled) return {rare_values, "words that hardly repeat"};
    return words == 1 ? uselessness{constant, "the same everywhere"} : uselessness{};
  }
  if (column.counts && column.filled >= counted_min) return {row_counter, "counts the rows"};
  if ((column.named && !is_named_like_key(column.name)) || column.filled < counted_min) return {};
  const auto cells = sorted_cells(table, at);
  const bool whole = std::ranges::all_of(cells, [](float x) { return x == std::floor(x); });
  if (!whole || std::ranges::adjacent_find(cells) != cells.end()) return {};
  return {identifier, "names the rows"};
}

/// kind and kind, kind and kind.1: a column that was written twice would give its own answer away.
bool repeats(const table_values& table, std::size_t at, std::size_t label) {
  if (!table.columns[at].named || !table.columns[at].name.starts_with(table.columns[label].name)) {
    return false;
  }
  for (std::size_t row = 0; row < table.rows; ++row) {
    const float x = table.at(row, at);
    const float y = table.at(row, label);
    if (x != y && !(std::isnan(x) && std::isnan(y))) return false;
  }
  return true;
}

std::optional<table_fault> refuse_label(const table_values& table, std::size_t at,
                                        table_scope scope) {
  const auto& column = table.columns[at];
  const std::size_t classes = different(table, at);
  const std::string where = "column '" + column.name + "'";
  if (classes < (scope == table_scope::site ? 1U : 2U)) {
    return table_fault{0, "at least two different labels in " + where,
                       classes == 0 ? "none" : "one"};
  }
  if (classes > classes_max || column.book.full()) {
    return table_fault{0,
                       "at most " + std::to_string(classes_max) + " different labels in " + where +
                           " (data.regression: true learns numbers)",
                       "more"};
  }
  if (classes <= classes_without_doubt || classes * 2 <= column.filled) return std::nullopt;
  return table_fault{
      0,
      "classes with some rows each in " + where +
          ", which was taken for the label; data.label names another, "
          "data.regression: true learns numbers",
      std::to_string(classes) + " different values in " + std::to_string(column.filled) + " rows",
      {run_cause::too_many_classes}};
}

/// The last column, but for remarks, which most rows lack. Where it is the same everywhere, the
/// last one of words that repeat; where it has too many values, the only one.
std::size_t usual_label(const table_values& table, bool regression, table_scope scope) {
  const std::size_t rows_min = regression ? 1 : std::max<std::size_t>(table.rows / 4, 1);
  std::size_t last = table.columns.size() - 1;
  while (last > 0 && table.columns[last].filled < rows_min) --last;
  if (regression || !refuse_label(table, last, scope)) return last;
  std::vector<std::size_t> words;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    if (table.columns[i].words && useless(table, i).empty()) words.push_back(i);
  }
  const bool the_same = different(table, last) < 2 && !words.empty();
  return words.size() == 1 || the_same ? words.back() : last;
}

/// "left out: 'name', 'cabin' (words that hardly repeat)".
class left_out {
 public:
  void add(const std::string& name, std::string_view why) {
    for (auto& [reason, names] : reasons_) {
      if (reason != why) continue;
      names += ", " + name;
      return;
    }
    reasons_.emplace_back(why, name);
  }
  [[nodiscard]] std::string line() const {
    std::string line;
    for (const auto& [reason, names] : reasons_) {
      line += (line.empty() ? "left out: " : "; ") + names + " (" + std::string(reason) + ")";
    }
    return line.empty() ? line : line + "; data.columns keeps what it names";
  }

 private:
  std::vector<std::pair<std::string_view, std::string>> reasons_;
};

}  // namespace

bool is_named_like_key(std::string_view name) {
  for (const std::string_view whole : {"", "id", "Id", "ID", "index", "Index", "key", "uuid"}) {
    if (name == whole) return true;
  }
  const std::size_t size = name.size();
  const bool after_small = size > 2 && name[size - 3] >= 'a' && name[size - 3] <= 'z';
  if (name.starts_with("Unnamed:") || (after_small && name.ends_with("ID"))) return true;
  return name.ends_with("_id") || name.ends_with("_ID") || name.ends_with(" id") ||
         name.ends_with(" ID") || (name.size() > 2 && name.ends_with("Id"));
}

bool is_named_like_group(std::string_view name) {
  const auto small = in_small_letters(name);
  if (small.empty() || small == "index" || small == "key" || small.starts_with("unnamed:"))
    return false;
  constexpr std::array people{"patient", "patientid",   "subject", "subjid",
                              "usubjid", "participant", "pid",     "mrn"};
  return is_named_like_key(name) || small.ends_with(".id") || small.ends_with("-id") ||
         std::ranges::count(people, small) > 0;
}

result<column_roles, table_fault> assign_roles(const table_values& table,
                                               const column_choice& choice, bool regression,
                                               table_scope scope) {
  column_roles out;
  out.label = usual_label(table, regression, scope);
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    if (table.columns[i].position == choice.label) out.label = i;
  }
  const auto& label = table.columns[out.label];
  if (!regression) {
    if (auto wrong = refuse_label(table, out.label, scope)) return failure{*std::move(wrong)};
  } else if (label.words || label.filled == 0) {
    return failure{table_fault{0,
                               "numbers in column '" + label.name + "', the target of regression",
                               label.words ? "'" + label.first_word + "'" : "nothing"}};
  }
  if (const auto classes = regression || label.words ? 0 : different(table, out.label);
      classes > classes_without_doubt) {
    out.remarks.push_back("each of the " + std::to_string(classes) + " numbers in '" + label.name +
                          "' is taken for a class; data.regression: true predicts a quantity");
  }
  left_out others;
  std::vector<std::size_t> counters;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const auto& column = table.columns[i];
    if (column.mixed && (i == out.label || useless(table, i).empty())) {
      out.remarks.push_back("taken for words: '" + column.name + "', as '" + column.first_word +
                            "' is not a number");
    }
    out.uses.push_back(column_use::label);
    if (i == out.label) continue;
    auto why = column.chosen ? uselessness() : useless(table, i);
    if (why.empty() && !column.chosen && repeats(table, i, out.label))
      why = {column_use::label_copy, "the label again"};
    out.uses.back() = why.use;
    if (why.empty()) {
      out.inputs.push_back(i);
    } else if (column.named || column.filled > 0) {
      const auto slip = column.mixed ? ", where '" + column.first_word + "' is not a number" : "";
      others.add("'" + column.name + "'" + slip, why.why);
      if (!column.words && column.filled > 0) counters.push_back(i);
      if (column.book.words().size() == 1 && column.filled >= told_rows_min) {
        out.constants.push_back(column.name + "=" + column.book.words().front());
      }
    }
  }
  if (out.inputs.empty()) {
    out.inputs = std::move(counters);
    for (const auto i : out.inputs) out.uses[i] = column_use::input;
  } else {
    if (auto line = others.line(); !line.empty()) out.remarks.push_back(std::move(line));
  }
  if (!out.inputs.empty()) return out;
  const auto line = others.line();
  return failure{table_fault{0, "a column to learn from besides '" + label.name + "'",
                             line.empty() ? "none" : "none; " + line}};
}

}  // namespace starling::optimizers

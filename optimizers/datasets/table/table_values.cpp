#include "optimizers/datasets/table/table_values.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include <utility>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/table/column_choice.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;
using use = starling::dataset::column::use;

constexpr std::size_t rows_to_judge_by = 1'000;
constexpr std::size_t cells_to_judge_by = 1'000'000;
constexpr float missing = std::numeric_limits<float>::quiet_NaN();

/// What is known of a column while it is read.
struct reading {
  std::optional<use> type{};  ///< What it holds, where that is settled.
  float factor = 1;           ///< For its numbers.
  bool booleans = false;      ///< Truth values count as numbers.
  std::size_t numbers = 0;
  std::size_t others = 0;  ///< Filled fields that are no numbers.
  table_fault first_other{};
  float last = missing;
  std::string unit{};             ///< Of its numbers: all have the same.
  bool marked = false;            ///< A word stood for a missing number.
  bool began_as_numbers = false;  ///< And turned out to hold words: it must be read again.
  bool beyond_booleans = false;   ///< A number was neither 0 nor 1.
  std::optional<table_fault> first_boolean{};
};

class value_reader {
 public:
  value_reader(std::string_view text, const table_dialect& how, const column_choice& choice)
      : text_(text.substr(0, how.rows_end)), ascii_(is_ascii(text)), how_(how) {
    out_.may_have_total = how.may_have_total;
    for (std::size_t i = 0; i < how.names.size(); ++i) {
      const auto& said = choice.columns[i];
      if (!said.read) continue;
      auto& column = out_.columns.emplace_back();
      column.named = !how.names[i].empty();
      column.position = i;
      column.name = column.named ? how.names[i] : std::to_string(i + 1);
      column.chosen = said.chosen;
      state_.push_back({.type = said.type, .factor = said.factor, .booleans = said.booleans});
    }
  }

  result<table_values, table_fault> read() {
    if (auto wrong = read_rows()) return failure{*std::move(wrong)};
    bool again = false;
    for (std::size_t i = 0; i < state_.size(); ++i) {
      auto& state = state_[i];
      again = again || state.began_as_numbers;
      // What is words now stays words: a second reading is the last.
      if (out_.columns[i].words) state.type = use::text;
    }
    if (again) {
      start_again();
      if (auto wrong = read_rows()) return failure{*std::move(wrong)};
    }
    for (std::size_t i = 0; i < state_.size(); ++i) {
      if (auto wrong = stray_word(i)) return failure{*std::move(wrong)};
      const auto& boolean = state_[i].first_boolean;
      if (boolean && state_[i].beyond_booleans) return failure{*boolean};
      auto& column = out_.columns[i];
      column.mixed = column.words && !column.chosen && state_[i].numbers > state_[i].others;
      column.unit = state_[i].unit;
      if (!column.words && state_[i].factor != 1) multiply(i);
    }
    return std::move(out_);
  }

 private:
  void multiply(std::size_t column) {
    for (std::size_t i = column; i < out_.cells.size(); i += state_.size()) {
      out_.cells[i] *= state_[column].factor;
    }
  }

  std::optional<table_fault> read_rows() {
    table_records records(text_, how_.separator, how_.rows,
                          how_.empty_rows ? how_.names.size() : 0);
    for (;;) {
      const auto more = records.next();
      if (!more) return more.error();
      if (!*more) return std::nullopt;
      if (auto wrong = check_width(records)) return wrong;
      for (std::size_t i = 0; i < state_.size(); ++i) {
        const std::size_t at = out_.columns[i].position;
        const auto field = at < records.columns() ? records.field(at) : std::string_view();
        out_.cells.push_back(ascii_ || is_ascii(field)
                                 ? read_cell(i, field, records.line())
                                 : read_cell(i, one_spelling(field), records.line()));
      }
      if (wrong_) return wrong_;
      out_.lines.push_back(records.line());
      if (++out_.rows < rows_to_judge_by && out_.cells.size() < cells_to_judge_by) continue;
      if (auto wrong = make_room(records.end().offset)) return wrong;
    }
  }

  /// A separator at the end of a line makes no column.
  [[nodiscard]] std::optional<table_fault> check_width(const table_records& records) const {
    const std::size_t wanted = how_.names.size();
    const std::size_t found = records.columns();
    bool fits = true;
    for (std::size_t i = wanted; i < found; ++i) fits = fits && records.field(i).empty();
    for (std::size_t i = found; i < wanted; ++i) fits = fits && how_.names[i].empty();
    if (!fits) {
      const auto begin = found < wanted ? ", " + shown(records.field(0)) : std::string();
      return table_fault{
          records.line(),
          std::to_string(wanted) + " columns as in the " + (how_.header ? "header" : "first row"),
          std::to_string(found) + begin};
    }
    if (out_.cells.size() + state_.size() <= elements_max) return std::nullopt;
    return table_fault{records.line(), "at most " + std::to_string(elements_max) + " numbers",
                       "more"};
  }

  /// Before the next row would not fit, takes the memory for all cells at once, by the length of
  /// the rows so far.
  std::optional<table_fault> make_room(std::size_t at) {
    const std::size_t needed = out_.cells.size() + state_.size();
    if (needed <= out_.cells.capacity() || at >= text_.size()) return std::nullopt;
    const auto begin = static_cast<double>(how_.rows.offset);
    const double share = (static_cast<double>(text_.size()) - begin) /
                         std::max(static_cast<double>(at) - begin, 1.0);
    const double wanted = static_cast<double>(out_.cells.size()) * share * 1.02;
    constexpr auto most = static_cast<double>(elements_max);
    const std::size_t cells = std::max(needed, static_cast<std::size_t>(std::min(wanted, most)));
    if (const auto wrong = memory_error({}, cells * sizeof(float))) {
      return table_fault{0, wrong->expected, wrong->found};
    }
    out_.cells.reserve(cells);
    return std::nullopt;
  }

  /// What a column of numbers has no place for is told in `wrong_`.
  float read_cell(std::size_t i, std::string_view field, std::uint64_t line) {
    auto& column = out_.columns[i];
    auto& state = state_[i];
    auto number = read_measured(column.words || state.type == use::text, state, field);
    if (const auto truth = !number && state.booleans ? read_boolean(field) : std::nullopt) {
      number = *truth ? 1.0F : 0.0F;
      if (!state.first_boolean) {
        state.first_boolean = {line, "a number in column " + shown(column.name), shown(field)};
      }
    }
    if (number) {
      state.beyond_booleans = state.beyond_booleans || (*number != 0 && *number != 1);
      ++state.numbers;
      column.counts = column.counts && *number == std::floor(*number) &&
                      (state.numbers == 1 || *number == state.last + 1);
      state.last = *number;
    } else if (field.empty() ||
               (!column.words && state.type != use::text && is_missing_for(how_.reader, field))) {
      state.marked = state.marked || !field.empty();
      return missing;
    } else if (state.others++ == 0) {
      column.first_word = field;
      state.first_other = {line, "a number in column " + shown(column.name), shown(field)};
    }
    ++column.filled;
    const bool is_words = column.words || state.type == use::text;
    if (number && !is_words) return *number;
    if (state.type == use::number) {
      if (!wrong_) wrong_ = state.first_other;
      return missing;
    }
    if (!is_words) state.began_as_numbers = state.numbers > 0 || state.marked;
    column.words = true;
    const auto word = column.book.add(field);
    return word ? static_cast<float>(*word) : missing;
  }

  /// Words keep their unit.
  [[nodiscard]] std::optional<float> read_measured(bool words, reading& state,
                                                   std::string_view field) const {
    auto number = read_number(field, how_.decimal);
    if (words || (number && state.unit.empty())) return number;
    const auto bare = take_unit(field);
    if (!number) number = read_number(bare, how_.decimal);
    if (!number || (state.numbers > 0 && bare.unit != state.unit)) return std::nullopt;
    state.unit = bare.unit;
    return number;
  }

  void start_again() {
    out_.rows = 0;
    out_.cells.clear();
    out_.lines.clear();
    for (std::size_t i = 0; i < state_.size(); ++i) {
      auto& column = out_.columns[i];
      column = {.position = column.position,
                .name = column.name,
                .named = column.named,
                .chosen = column.chosen};
      state_[i] = {
          .type = state_[i].type, .factor = state_[i].factor, .booleans = state_[i].booleans};
    }
  }

  /// Among many different numbers a few words are slips, not a column of words.
  [[nodiscard]] std::optional<table_fault> stray_word(std::size_t i) const {
    constexpr std::size_t different_min = 10;
    const auto& column = out_.columns[i];
    const auto& state = state_[i];
    const bool few = state.others > 0 && state.others * 10 <= state.numbers;
    if (!few || column.chosen || column.book.words().size() <= different_min) return std::nullopt;
    table_fault fault = state.first_other;
    fault.expected += " (or data.columns: [\"" + column.name + "\": text])";
    fault.why = {run_cause::not_a_number, column.name};
    return fault;
  }

  static std::string shown(std::string_view text) {
    constexpr std::size_t length_max = 40;
    std::string out = "'" + std::string(text.substr(0, length_max));
    std::ranges::replace_if(
        out, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
    return out + (text.size() > length_max ? "…'" : "'");
  }

  std::string_view text_;
  bool ascii_;
  const table_dialect& how_;
  std::vector<reading> state_;        ///< Shape: that of `out_.columns`.
  std::optional<table_fault> wrong_;  ///< The first cell that cannot be what it is said to be.
  table_values out_;
};

}  // namespace

result<table_values, table_fault> read_values(std::string_view text, const table_dialect& how,
                                              const column_choice& choice) {
  return value_reader(text, how, choice).read();
}

std::map<std::string, std::string> cell_units_of(const table_values& table,
                                                 const starling::dataset::csv& options) {
  std::map<std::string, std::string> units;
  for (const auto& column : table.columns) {
    if (column.words || column.unit.empty()) continue;
    const auto may_convert = [&](const auto& said) {
      const bool by_position = said.name.find_first_not_of("0123456789") == std::string::npos;
      return said.factor != 1 && (by_position || find_column(std::vector{column.name}, said.name));
    };
    if (std::ranges::none_of(options.columns, may_convert)) units[column.name] = column.unit;
  }
  return units;
}

}  // namespace starling::optimizers

#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <limits>
#include <map>
#include <optional>
#include <set>

#include "messages/types/random.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/datasets/formats/converted_table.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/sources/typed_column.hpp"
#include "optimizers/datasets/table/column_choice.hpp"

namespace starling::optimizers {

inline constexpr double missing_cell = std::numeric_limits<double>::quiet_NaN();

inline std::string quoted_cell(std::string_view text) {
  constexpr std::size_t length_max = 40;
  std::string out(text.substr(0, length_max));
  out.resize(std::min(out.size(), find_foreign_byte(out)));  // never half a character
  std::ranges::replace_if(
      out, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return "'" + out + (text.size() > out.size() ? "…'" : "'");
}

/// The shortest decimal form of a number.
template <class Number>
std::string shortest_decimal(Number x) {
  std::array<char, 32> buffer{};
  return {buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), x).ptr};
}

/// Days since 1970. A time of day is ignored, and the year has four digits.
inline std::optional<double> read_date(std::string_view text, column_request::form order) {
  using form = column_request::form;
  std::array<unsigned, 3> parts{};
  const char* at = text.data();
  const char* const end = at + text.size();
  for (auto& part : parts) {
    const auto read = std::from_chars(at, end, part);
    const std::string_view follows = &part == &parts[2] ? " T" : "-/.";
    if (read.ec != std::errc() || (read.ptr != end && follows.find(*read.ptr) == follows.npos))
      return std::nullopt;
    at = read.ptr == end ? end : read.ptr + 1;
  }
  if (parts[0] < 1000 && order == form::day_first) parts = {parts[2], parts[1], parts[0]};
  if (parts[0] < 1000 && order == form::month_first) parts = {parts[2], parts[0], parts[1]};
  if (parts[0] < 1000 || parts[0] > 9999 || parts[1] > 12 || parts[2] > 31) return std::nullopt;
  const auto date = std::chrono::year(static_cast<int>(parts[0])) / std::chrono::month(parts[1]) /
                    std::chrono::day(parts[2]);
  if (!date.ok()) return std::nullopt;
  return static_cast<double>(std::chrono::sys_days(date).time_since_epoch().count());
}

enum class cell_type : unsigned char {
  guessed,  ///< A cell of a text format, or a number: "0389" is 389, and "NA" is missing.
  text      ///< A text or a label of a typed source.
};

/// Of the cells that the column stores, without their labels.
inline cell_type type_of_cells(const typed_column& column) {
  const bool is_text = column.what == typed_column::kind::text && !column.is_guessed;
  return is_text ? cell_type::text : cell_type::guessed;
}

/// Where a cell stands in a list of words. A guessed cell matches however its number is written.
inline std::optional<std::size_t> position_in(const std::vector<std::string>& words,
                                              std::string_view cell, char decimal = '.',
                                              cell_type type = cell_type::guessed) {
  const auto index = find_word(words, one_spelling(cell));
  const auto number = read_float64(cell, decimal);
  if (type == cell_type::guessed)
    return index || !number ? index : find_word(words, shortest_decimal(*number));
  const bool is_other_spelling =
      index && number && words[*index] != cell && read_float64(words[*index], '.');
  return is_other_spelling ? std::nullopt : index;
}

/// For a text that is none of the words: a remark if it would be one as a number, and else empty.
inline std::string remark_on_same_number(const std::vector<std::string>& words,
                                         std::string_view text) {
  const auto index = position_in(words, text);
  return index ? "the text " + quoted_cell(text) + " is not " + quoted_cell(words[*index]) : "";
}

/// "none" and "nil" may be categories.
inline bool means_missing(std::string_view word, reader_version reader = {}) {
  return is_missing_for(reader, word) && in_small_letters(word) != "none" &&
         in_small_letters(word) != "nil";
}

/// A dash may be the opposite of a plus.
inline bool label_means_missing(std::string_view label, reader_version reader = {}) {
  return means_missing(label, reader) && label != "-" && label != "--" && label != "\u2013" &&
         label != "\u2014";
}

/// Converts the cells of one column.
class cell_parser {
 public:
  cell_parser(const column_request& request, char decimal, const column_choice::column& choice,
              reader_version reader = {})
      : request_(request),
        reader_(reader),
        decimal_(decimal),
        factor_(widened(choice.factor)),
        has_factor_(choice.type == starling::dataset::column::use::number) {
    for (const auto& level : request.levels) levels_.push_back(one_spelling(level));
  }

  [[nodiscard]] double factor() const { return factor_; }

  /// None: the cell does not fit the column.
  std::optional<double> parse(std::string_view cell, cell_type type = cell_type::guessed) {
    auto value = convert(cell, type);
    if (!request_.lenient) return value;
    unit_.reset();
    has_booleans_ = beyond_booleans_ = false;
    if (!value) note_missing(cell);
    return value.value_or(missing_cell);
  }

  [[nodiscard]] table_fault fault(std::uint64_t line, std::string_view cell) const {
    constexpr std::size_t levels_shown_max = 12;
    const auto column = " in column " + quoted_cell(request_.name);
    if (request_.read_as >= form::date)
      return {line,
              "a date such as 2024-05-17" + column + R"( (else add "dmy" or "mdy" to date()))",
              quoted_cell(cell),
              {run_cause::not_a_date, request_.name}};
    if (has_unit() && !has_factor_) {
      return {line,
              "a number without a unit" + column +
                  " (sites cannot compare units: convert the cells, or give this site a factor for "
                  "the column in `columns`)",
              quoted_cell(cell),
              {run_cause::units_not_converted, request_.name}};
    }
    if (levels_.empty()) {
      const auto unit = has_unit() ? " of " + quoted_cell(*unit_) : std::string();
      return {line,
              "a number" + unit + column +
                  (read_date(cell, form::date) ? " (date() makes one of a date)"
                                               : " (for categories, declare its levels)"),
              quoted_cell(cell),
              {run_cause::not_a_number, request_.name}};
    }
    std::string list;
    for (std::size_t i = 0; i < std::min(levels_.size(), levels_shown_max); ++i) {
      list.append(i == 0 ? "" : ", ").append(quoted_cell(levels_[i]));
    }
    if (levels_.size() > levels_shown_max) list += ", …";
    if (is_missing(cell)) list += "; --missing declares a word as missing";
    return {line,
            "a declared level" + column + " (" + list + ")",
            quoted_cell(cell),
            {run_cause::undeclared_level, request_.name}};
  }

  /// Says how doubtful cells were read, and which unit the factor has converted.
  void add_remark(std::vector<std::string>& remarks) const {
    for (const auto& note : notes_)
      remarks.push_back("column " + quoted_cell(request_.name) + ": " + note);

    if (!has_unit()) return;
    remarks.push_back("column " + quoted_cell(request_.name) + ": 1 " + quoted_cell(*unit_) +
                      " counts as " + shortest_decimal(factor_) +
                      "; this must give the same unit at all sites");
  }

 private:
  using form = column_request::form;

  void note(std::string text) {
    constexpr std::size_t notes_max = 5;
    if (!text.empty() && notes_.size() < notes_max) notes_.insert(std::move(text));
  }
  void note_missing(std::string_view cell) { note(quoted_cell(cell) + " counts as missing"); }

  std::optional<double> convert(std::string_view cell, cell_type type) {
    const bool is_text = type == cell_type::text;
    const bool wants_number =
        request_.read_as == form::plain && levels_.empty() && !request_.presence_only;
    const auto& absent = request_.missing_codes;
    if (!absent.empty()) {
      const auto compared_as = wants_number ? cell_type::guessed : type;
      if (position_in(absent, cell, decimal_, compared_as)) return missing_cell;
      if (compared_as == cell_type::text) note(remark_on_same_number(absent, cell));
    }
    if (is_text && cell.empty() && levels_.empty()) return missing_cell;
    if (request_.presence_only) return !is_text && is_missing_for(reader_, cell) ? missing_cell : 1;
    if (!levels_.empty()) return level_of(cell, type);
    const auto value = wants_number
                           ? (is_ascii(cell) ? number_of(cell) : number_of(one_spelling(cell)))
                           : date_or_hash_of(cell, is_text);
    if (is_text && value && std::isnan(*value)) note_missing(cell);
    if (is_text && value && wants_number && !has_noted_zero_ && has_leading_zero(cell)) {
      has_noted_zero_ = true;
      note("texts such as " + quoted_cell(cell) + " are read as numbers");
    }
    return value;
  }

  [[nodiscard]] std::optional<double> date_or_hash_of(std::string_view cell, bool is_text) const {
    const bool keeps_word = is_text && request_.read_as == form::hash;
    if (!keeps_word && is_missing_for(reader_, cell)) return missing_cell;
    if (request_.read_as != form::hash) return read_date(cell, request_.read_as);
    if (cell.ends_with(".0")) cell.remove_suffix(2);
    return static_cast<double>(messages::substream(0, cell) >> 12U);
  }

  [[nodiscard]] bool has_unit() const { return unit_ && !unit_->empty(); }

  std::optional<double> number_of(std::string_view cell) {
    measured parts{cell, {}};
    auto number = read_float64(cell, decimal_);
    if (!number) {
      if (is_missing(cell)) return missing_cell;
      if (const auto truth = read_boolean(cell)) return boolean_of(*truth);
      parts = take_unit(cell);
      number = read_float64(parts.number, decimal_);
    }
    if (!number) return std::nullopt;
    if (!unit_) unit_ = parts.unit;
    if (!has_factor_ && has_unit()) return std::nullopt;
    beyond_booleans_ = beyond_booleans_ || (*number != 0 && *number != 1);
    if (*unit_ != parts.unit || (has_booleans_ && beyond_booleans_)) return std::nullopt;
    return (parts.minus ? -*number : *number) * factor_;
  }

  /// "no" among measurements is not 0.
  std::optional<double> boolean_of(bool truth) {
    has_booleans_ = true;
    if (beyond_booleans_) return std::nullopt;
    return truth ? factor_ : 0;
  }

  /// A declared level wins over a word for a missing value, and "none" may be a category. A text
  /// counts as missing only where it would otherwise be an error.
  std::optional<double> level_of(std::string_view cell, cell_type type) {
    constexpr std::size_t cache_size_max = 100'000;
    if (const auto known = cache_.find(cell); known != cache_.end()) return known->second;
    const bool is_text = type == cell_type::text && !cell.empty();
    const bool may_be_other = request_.read_as == form::match;
    const auto index = position_in(levels_, cell, decimal_, type);
    const bool is_missing_word = !index && means_missing(cell, reader_);
    const bool is_other = !index && (!is_missing_word || (is_text && may_be_other));
    if (is_other && !may_be_other) return std::nullopt;
    if (is_other && is_text) {
      note(is_missing_word ? quoted_cell(cell) + " is a text; --missing declares it as missing"
                           : remark_on_same_number(levels_, cell));
    } else if (is_missing_word && (is_text || in_small_letters(cell) == "unknown")) {
      note_missing(cell);
    }
    const double value = index ? static_cast<double>(*index) : is_other ? -1 : missing_cell;
    if (cache_.size() < cache_size_max) cache_.emplace(cell, value);
    return value;
  }

  const column_request& request_;
  reader_version reader_;
  std::set<std::string> notes_;
  bool has_noted_zero_ = false;
  char decimal_;
  double factor_;
  bool has_factor_;  ///< Only then may cells have a unit.
  std::vector<std::string> levels_;
  std::map<std::string, double, std::less<>> cache_;
  std::optional<std::string> unit_;  ///< That of the first number; all must have it.
  bool has_booleans_ = false;
  bool beyond_booleans_ = false;
};

}  // namespace starling::optimizers

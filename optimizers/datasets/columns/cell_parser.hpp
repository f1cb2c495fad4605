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

/// Where a cell stands in a list of words, however its number is written.
inline std::optional<std::size_t> position_in(const std::vector<std::string>& words,
                                              std::string_view cell, char decimal = '.') {
  if (const auto index = find_word(words, one_spelling(cell))) return index;
  const auto number = read_float64(cell, decimal);
  return number ? find_word(words, shortest_decimal(*number)) : std::nullopt;
}

/// "none" and "nil" may be categories.
inline bool means_missing(std::string_view word, reader_version reader = {}) {
  return is_missing_for(reader, word) && in_small_letters(word) != "none" &&
         in_small_letters(word) != "nil";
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
  std::optional<double> parse(std::string_view cell) {
    auto value = convert(cell);
    if (!request_.lenient) return value;
    unit_.reset();
    has_booleans_ = beyond_booleans_ = false;
    if (!value && missing_words_.size() < 5) missing_words_.insert(quoted_cell(cell));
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

  /// Says which words count as missing, and which unit the factor has converted.
  void add_remark(std::vector<std::string>& remarks) const {
    for (const auto& word : missing_words_)
      remarks.push_back("column " + quoted_cell(request_.name) + ": " + word +
                        " counts as missing");

    if (!has_unit()) return;
    remarks.push_back("column " + quoted_cell(request_.name) + ": 1 " + quoted_cell(*unit_) +
                      " counts as " + shortest_decimal(factor_) +
                      "; this must give the same unit at all sites");
  }

 private:
  using form = column_request::form;

  std::optional<double> convert(std::string_view cell) {
    const auto& absent = request_.missing_codes;
    if (!absent.empty() && position_in(absent, cell, decimal_)) return missing_cell;
    if (request_.presence_only) return is_missing_for(reader_, cell) ? missing_cell : 1;
    if (!levels_.empty()) return level_of(cell);
    if (request_.read_as == form::plain)
      return is_ascii(cell) ? number_of(cell) : number_of(one_spelling(cell));
    if (is_missing_for(reader_, cell)) return missing_cell;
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

  /// A declared level wins over a word for a missing value, and "none" may be a category.
  std::optional<double> level_of(std::string_view cell) {
    constexpr std::size_t cache_size_max = 100'000;
    if (const auto known = cache_.find(cell); known != cache_.end()) return known->second;
    const auto index = position_in(levels_, cell, decimal_);
    const auto word = in_small_letters(cell);
    const bool is_other = !index && !means_missing(cell, reader_);
    if (is_other && request_.read_as != form::match) return std::nullopt;
    if (!index && word == "unknown") missing_words_.insert(quoted_cell(cell));
    const double value = index ? static_cast<double>(*index) : is_other ? -1 : missing_cell;
    if (cache_.size() < cache_size_max) cache_.emplace(cell, value);
    return value;
  }

  const column_request& request_;
  reader_version reader_;
  std::set<std::string> missing_words_;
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

#include "optimizers/datasets/typed/cells.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <regex>
#include <unordered_map>

#include "optimizers/datasets/columns/cell_parser.hpp"

namespace starling::optimizers {

namespace {

struct text_hash {
  using is_transparent = void;
  std::size_t operator()(std::string_view text) const {
    return std::hash<std::string_view>()(text);
  }
};

/// 02-Jun-2022, 2 June 2022, 02JUN2022 or June 2, 2022.
std::optional<double> read_named_date(const std::string& text) {
  static const std::regex day_first(R"((\d{1,2})[-. ]*([a-z]{3,9})[-. ]*(\d{4})([ :t].*)?)");
  static const std::regex month_first(R"(([a-z]{3,9})\.? (\d{1,2}),? (\d{4})([ ,].*)?)");
  constexpr std::array<std::string_view, 12> months{
      "january", "february", "march",     "april",   "may",      "june",
      "july",    "august",   "september", "october", "november", "december"};
  constexpr std::size_t bytes_min = 8, bytes_max = 40;
  if (text.size() < bytes_min || text.size() > bytes_max) return std::nullopt;
  const auto small = in_small_letters(text);
  std::smatch parts;
  const bool is_day_first = std::regex_match(small, parts, day_first);
  if (!is_day_first && !std::regex_match(small, parts, month_first)) return std::nullopt;
  const auto month = std::ranges::find_if(
      months, [name = parts.str(is_day_first ? 2 : 1)](auto one) { return one.starts_with(name); });
  return read_date(parts.str(3) + '-' + std::to_string(month - months.begin() + 1) + '-' +
                       parts.str(is_day_first ? 1 : 2),
                   column_request::form::date);
}

/// It stops at the first word that is no date.
std::vector<std::optional<double>> dates_of_words(const coded_cells& coded,
                                                  column_request::form order) {
  std::vector<std::optional<double>> days(coded.words.size());
  for (std::size_t i = 0; i < days.size(); ++i) {
    days[i] = coded.are_missing[i] ? missing_cell : read_date(coded.words[i], order);
    if (!days[i]) days[i] = read_named_date(coded.words[i]);
    if (!days[i]) break;
  }
  return days;
}

}  // namespace

column_cells::column_cells(shared_column column, std::span<const std::uint32_t> rows)
    : column_(std::move(column)), rows_(rows) {}

std::string column_cells::text_at(std::size_t row) const {
  std::string buffer;
  return std::string(column_->shown(rows_[row], buffer));
}

bool column_cells::has_padded_numbers() const {
  if (column_->what != typed_column::kind::text) return false;
  std::string buffer;
  return std::ranges::any_of(rows_, [&](std::uint32_t row) {
    const auto cell = column_->stored(row, buffer);
    return cell.size() > 1 && cell[0] == '0' && cell[1] >= '0' && cell[1] <= '9';
  });
}

bool column_cells::is_labelled() const {
  std::string buffer;
  return !column_->labels.empty() && std::ranges::all_of(rows_, [&](std::uint32_t row) {
    const auto code = column_->stored(row, buffer);
    return code.empty() || column_->labels.contains(code);
  });
}

const coded_cells& column_cells::coded() {
  if (coded_) return *coded_;
  auto& out = coded_.emplace();
  std::unordered_map<std::string, std::uint32_t, text_hash, std::equal_to<>> known;
  std::string buffer;
  out.codes.reserve(rows_.size());
  for (const auto row : rows_) {
    const auto cell = column_->shown(row, buffer);
    if (cell.empty()) {
      out.codes.push_back(coded_cells::empty);
      continue;
    }
    auto entry = known.find(cell);
    if (entry == known.end()) {
      entry = known.emplace(cell, static_cast<std::uint32_t>(out.words.size())).first;
      out.words.push_back(is_ascii(cell) ? std::string(cell) : one_spelling(cell));
      out.counts.push_back(0);
    }
    ++out.counts[entry->second];
    out.codes.push_back(entry->second);
  }
  const bool has_signs = known.contains("+");
  for (auto& word : out.words) {
    out.are_missing.push_back(column_->is_guessed && means_missing(word) &&
                              !(has_signs && word == "-"));
    if (column_->decimal == ',' && read_float64(word, ',') && word.find('.') == std::string::npos)
      std::ranges::replace(word, ',', '.');
  }
  return out;
}

std::span<const double> column_cells::stored_numbers(std::vector<double>& storage) const {
  const auto all = column_->numbers();
  if (all.size() == rows_.size()) return all;
  storage.reserve(rows_.size());
  for (const auto row : rows_) storage.push_back(all[row]);
  return storage;
}

numeric_cells column_cells::spread(const std::vector<std::optional<double>>& by_word,
                                   std::vector<double>& storage) {
  numeric_cells out;
  const auto& codes = coded().codes;
  storage.assign(codes.size(), missing_cell);
  for (std::size_t row = 0; row < codes.size(); ++row) {
    if (codes[row] == coded_cells::empty) continue;
    if (const auto& value = by_word[codes[row]]) {
      storage[row] = *value;
    } else if (out.misfits++ == 0) {
      out.first_misfit = row;
    }
  }
  out.values = storage;
  return out;
}

const numeric_cells& column_cells::numbers() {
  if (numbers_) return *numbers_;
  if (column_->numbers().size() == column_->size())
    return numbers_.emplace(numeric_cells{stored_numbers(number_storage_)});
  const auto& words = coded().words;
  // `coded` has given plain numbers a point, but not those with a unit or with thousands.
  std::vector<std::size_t> first_row(words.size());
  for (auto row = rows_.size(); row-- > 0;) {
    if (const auto code = coded_->codes[row]; code != coded_cells::empty) first_row[code] = row;
  }
  std::vector<std::optional<double>> by_word(words.size());
  std::optional<std::string> unit;
  bool is_binary = true;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto word = column_->decimal == ',' ? one_spelling(text_at(first_row[i])) : words[i];
    const auto plain = read_float64(word, column_->decimal);
    const auto parts = plain ? measured{word, {}} : take_unit(word);
    const auto number = plain ? plain : read_float64(parts.number, column_->decimal);
    if (!number || (unit && *unit != parts.unit)) continue;
    unit = parts.unit;
    by_word[i] = parts.minus ? -*number : *number;
    is_binary = is_binary && parts.unit.empty() && (*number == 0 || *number == 1);
  }
  bool has_truth_words = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (by_word[i]) continue;
    const auto truth = is_binary ? read_boolean(words[i]) : std::nullopt;
    if (truth) by_word[i] = *truth ? 1 : 0;
    has_truth_words = has_truth_words || truth;
    const bool may_be_level = !unit && !coded_->are_missing[i];  // "none" among numbers is missing
    if (column_->is_guessed && is_missing(words[i]) && !may_be_level) by_word[i] = missing_cell;
  }
  auto& out = numbers_.emplace(spread(by_word, number_storage_));
  out.unit = unit.value_or("");
  out.has_truth_words = has_truth_words;
  return out;
}

bool column_cells::resembles_dates() {
  static const std::regex form(R"(\d{1,2}[-/.](\d{1,2}|[A-Za-z]{3})[-/.]\d{2}(\d{2})?( .*)?)");
  constexpr std::size_t bytes_max = 40, words_max = 100;
  const auto& cells = coded();
  for (std::size_t i = 0; i < std::min(cells.words.size(), words_max); ++i) {
    const auto& word = cells.words[i];
    if (!cells.are_missing[i] && (word.size() > bytes_max || !std::regex_match(word, form)))
      return false;
  }
  return !cells.words.empty();
}

const numeric_cells& column_cells::dates(date_order assumed) {
  if (dates_ && (dates_->misfits == 0 || assumed == date_order::unknown)) return *dates_;
  if (column_->what == typed_column::kind::date) {
    for (const auto row : rows_) date_storage_.push_back(std::floor(column_->numbers()[row]));
    return dates_.emplace(numeric_cells{date_storage_});
  }
  using form = column_request::form;
  const auto fit = [](const auto& days) {
    return std::ranges::all_of(days, [](const auto& day) { return day.has_value(); });
  };
  auto days = dates_of_words(coded(), form::date);
  auto shown = date_order::unknown;
  if (!fit(days)) {
    auto day_first = dates_of_words(*coded_, form::day_first);
    auto month_first = dates_of_words(*coded_, form::month_first);
    // 03.04.2024 is in April everywhere, but 03/04/2024 is not.
    const bool has_points = std::ranges::any_of(
        coded_->words, [](const auto& word) { return std::ranges::count(word, '.') == 2; });
    if (fit(day_first) != fit(month_first))
      shown = fit(day_first) ? date_order::day_first : date_order::month_first;
    const auto order = shown != date_order::unknown ? shown
                       : has_points                 ? date_order::day_first
                                                    : assumed;
    if (order != date_order::unknown)
      days = std::move(order == date_order::day_first ? day_first : month_first);
    if (has_points) shown = date_order::unknown;
  }
  dates_ = spread(days, date_storage_);
  dates_->order = shown;
  return *dates_;
}

}  // namespace starling::optimizers

#include "optimizers/datasets/sources/typed_column.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "optimizers/core/data/table_records.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/formats/converted_table.hpp"
#include "optimizers/datasets/formats/workbook.hpp"

namespace starling::optimizers {

namespace {

/// Prints a number and reads it back in float64.
double through_decimal(auto number, auto... format) {
  std::array<char, 32> digits{};
  const auto* end =
      std::to_chars(digits.data(), digits.data() + digits.size(), number, format...).ptr;
  double read = 0;
  std::from_chars(digits.data(), end, read);
  return read;
}

}  // namespace

void typed_column::borrow(std::span<const double> numbers, std::shared_ptr<const void> owner) {
  borrowed_ = numbers;
  owner_ = owner ? std::move(owner) : std::make_shared<const bool>();
}

void typed_column::add(double number) {
  if (what == kind::text) return append(std::isnan(number) ? "" : exact_field(number));
  numbers_.push_back(number);
}

void typed_column::add_integer(std::int64_t number) {
  constexpr std::int64_t exact_max = std::int64_t{1} << 53U;
  if (number > exact_max || number < -exact_max) return add_text(std::to_string(number));
  add(static_cast<double>(number));
}

[[gnu::flatten]] void typed_column::add_text(std::string_view text) {
  if (what != kind::text) {
    std::string buffer;
    for (std::size_t row = 0; row < numbers_.size(); ++row) append(stored(row, buffer));
    numbers_ = {};
    what = kind::text;
  }
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  append(text.substr(0, text.find_last_not_of(" \t") + 1));
}

void typed_column::append(std::string_view text) {
  if (const auto wrong = reserve_text(letters_, text.size(), table_bytes_max - 1))
    throw std::runtime_error("it needs " + wrong->expected + "; there is " + wrong->found);
  letters_ += text;
  ends_.push_back(static_cast<std::uint32_t>(letters_.size()));
}

[[gnu::flatten]] void typed_column::finish() {
  if (what != kind::text) return;
  std::vector<double> read;
  std::string unused;
  for (std::size_t row = 0; row < size(); ++row) {
    const auto cell = stored(row, unused);
    const auto number = read_float64(cell, decimal);
    const bool fits = is_guessed ? number || is_missing(cell)
                                 : cell.empty() || (number && !has_leading_zero(cell));
    if (!fits) return;
    if (row == 0) read.reserve(size());
    read.push_back(number.value_or(NAN));
  }
  numbers_ = std::move(read);
}

std::string_view typed_column::stored(std::size_t row, std::string& buffer) const {
  if (what == kind::text) {
    const std::size_t begin = row == 0 ? 0 : ends_[row - 1];
    return std::string_view(letters_).substr(begin, ends_[row] - begin);
  }
  const double x = numbers()[row];
  if (std::isnan(x)) return "";
  if (what == kind::truth) return x != 0 ? "true" : "false";
  if (what != kind::date) return buffer = exact_field(x);
  constexpr double spreadsheet_1970 = 25'569;
  // Cut to seconds, because rounding could reach the next day.
  const double days = std::floor(x * 86'400 + 1e-4) / 86'400;
  return buffer = calendar_text(days + spreadsheet_1970).value_or("beyond the calendar");
}

std::string_view typed_column::shown(std::size_t row, std::string& buffer) const {
  const auto code = stored(row, buffer);
  const auto label = labels.find(code);
  return label == labels.end() ? code : label->second;
}

bool has_leading_zero(std::string_view text) {
  return text.size() > 1 && text[0] == '0' && text[1] >= '0' && text[1] <= '9';
}

double widened(float number) {
  const bool is_plain = !std::isfinite(number) || (number == std::floor(number) && number < 1e7F);
  return is_plain ? static_cast<double>(number) : through_decimal(number);
}

double untruncated(double number, int bits) {
  if (!std::isfinite(number) || number == std::floor(number)) return number;
  const double lost = std::ldexp(1, std::ilogb(number) - bits);
  for (int digits = 1; digits <= 15; ++digits) {
    const double rounded = through_decimal(number, std::chars_format::general, digits);
    const double excess = std::abs(rounded) - std::abs(number);
    if (excess >= 0 && excess < lost) return rounded;
  }
  return number;
}

}  // namespace starling::optimizers

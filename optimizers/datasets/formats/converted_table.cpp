#include "optimizers/datasets/formats/converted_table.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/table_records.hpp"

namespace starling::optimizers {

data_error error_on_line(std::uint64_t line, std::string expected, std::string found) {
  return {{}, line, std::move(expected), std::move(found), data_error::place::line};
}

std::optional<data_error> reserve_text(std::string& text, std::uint64_t more,
                                       std::uint64_t bytes_max) {
  const std::uint64_t wanted = text.size() + more;
  if (wanted > bytes_max) {
    return error_on_line(0, "a table of at most " + std::to_string(bytes_max) + " bytes as text",
                         "more");
  }
  if (wanted <= text.capacity()) return std::nullopt;
  const auto capacity = std::max<std::uint64_t>(wanted, 2 * text.capacity());
  if (auto wrong = memory_error({}, capacity)) return wrong;
  text.reserve(capacity);
  return std::nullopt;
}

void append_field(std::string& text, std::string_view field) {
  if (field.find_first_of(",\"\r\n") == std::string_view::npos) {
    text += field;
    return;
  }
  text += '"';
  for (const char c : field) {
    if (c == '"') text += '"';
    text += c == '\r' || c == '\n' ? ' ' : c;
  }
  text += '"';
}

std::string number_as_field(double value, char decimal) {
  constexpr int digits = 15;
  std::array<char, 32> buffer{};
  char* const end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value,
                                  std::chars_format::general, digits)
                        .ptr;
  std::replace(buffer.data(), end, '.', decimal);
  return {buffer.data(), end};
}

void append_record(std::string& text, std::span<const std::string> fields) {
  for (const auto& field : fields) {
    if (const auto wrong = reserve_text(text, 2 * field.size() + 3, table_bytes_max))
      throw std::runtime_error("it needs " + wrong->expected + "; there is " + wrong->found);
    if (fields.size() == 1 && field.empty()) text += "\"\"";
    append_field(text, field);
    text += &field == &fields.back() ? '\n' : ',';
  }
}

std::string exact_field(double value) {
  if (std::abs(value) < 1e18 && value == std::floor(value))
    return std::to_string(static_cast<std::int64_t>(value));
  std::array<char, 32> buffer{};
  return {buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), value).ptr};
}

}  // namespace starling::optimizers

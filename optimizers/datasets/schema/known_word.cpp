#include "optimizers/datasets/schema/known_word.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/table/spellings.hpp"

namespace starling::optimizers {
namespace {

std::string without_point(const std::string& word) {
  std::string text = in_small_letters(word);
  if (text.size() > 1 && text.ends_with('.')) text.pop_back();
  return text;
}

std::optional<double> as_number(const std::string& text) {
  double value = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, wrong] = std::from_chars(text.data(), end, value);
  return wrong == std::errc() && stop == end ? std::optional(value) : std::nullopt;
}

}  // namespace

std::string comparable_word(const std::string& word) {
  const auto value = as_number(word);
  if (!value) return without_point(word);
  std::array<char, 32> buffer{};
  return {buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), *value).ptr};
}

std::string level_key(const std::string& word) {
  auto key = without_point(word);
  const auto point = key.find_first_not_of("0123456789", key.starts_with('-') ? 1 : 0);
  if (point != std::string::npos && point > 0 && key[point] == '.' &&
      key.find_first_not_of('0', point + 1) == std::string::npos)
    key.resize(point);
  return key;
}

std::optional<std::size_t> find_word(const std::vector<std::string>& known,
                                     const std::string& wanted) {
  const auto search = [&](auto same) -> std::optional<std::size_t> {
    const auto found = std::ranges::find_if(known, same);
    if (found == known.end()) return std::nullopt;
    return static_cast<std::size_t>(found - known.begin());
  };
  if (const auto exact = search([&](const auto& word) { return word == wanted; })) return exact;
  const auto plain = without_point(wanted);
  const auto alike = search([&](const auto& word) { return without_point(word) == plain; });
  if (alike) return alike;
  if (const auto truth = read_boolean(wanted); truth && are_booleans(known)) {
    return search([&](const auto& word) { return read_boolean(word) == truth; });
  }
  const auto value = as_number(wanted);
  return value ? search([&](const auto& word) { return as_number(word) == value; }) : std::nullopt;
}

}  // namespace starling::optimizers

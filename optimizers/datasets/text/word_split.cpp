#include "optimizers/datasets/text/word_split.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace starling::optimizers {

namespace {

enum class character_class : unsigned char { letter, number, space, sign };

struct character {
  character_class kind;
  std::size_t bytes;
};

struct code_range {
  std::int32_t first, last;
};

// What Unicode 15.1 and 16.0 have added: transformers knows it, and Debian's utf8proc does not.
constexpr std::array<code_range, 22> recent_letters{
    {{0x1C89, 0x1C8A},   {0xA7CB, 0xA7CD},   {0xA7DA, 0xA7DC},   {0x105C0, 0x105F3},
     {0x10D4A, 0x10D65}, {0x10D6F, 0x10D85}, {0x10EC2, 0x10EC4}, {0x11380, 0x11389},
     {0x1138B, 0x1138B}, {0x1138E, 0x1138E}, {0x11390, 0x113B5}, {0x113B7, 0x113B7},
     {0x113D1, 0x113D1}, {0x113D3, 0x113D3}, {0x11BC0, 0x11BE0}, {0x13460, 0x143FA},
     {0x16100, 0x1611D}, {0x16D40, 0x16D6C}, {0x18CFF, 0x18CFF}, {0x1E5D0, 0x1E5ED},
     {0x1E5F0, 0x1E5F0}, {0x2EBF0, 0x2EE5D}}};
constexpr std::array<code_range, 7> recent_numbers{{{0x10D40, 0x10D49},
                                                    {0x116D0, 0x116E3},
                                                    {0x11BF0, 0x11BF9},
                                                    {0x16130, 0x16139},
                                                    {0x16D70, 0x16D79},
                                                    {0x1CCF0, 0x1CCF9},
                                                    {0x1E5F1, 0x1E5FA}}};

character_class class_of(std::int32_t code) {
  using enum character_class;
  constexpr std::int32_t next_line = 0x85;
  if ((code >= '\t' && code <= '\r') || code == next_line) return space;
  const auto category = utf8proc_category(code);
  if (category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_LO) return letter;
  if (category >= UTF8PROC_CATEGORY_ND && category <= UTF8PROC_CATEGORY_NO) return number;
  if (category >= UTF8PROC_CATEGORY_ZS && category <= UTF8PROC_CATEGORY_ZP) return space;
  if (category != UTF8PROC_CATEGORY_CN) return sign;
  const auto has = [code](code_range range) { return code >= range.first && code <= range.last; };
  if (std::ranges::any_of(recent_letters, has)) return letter;
  return std::ranges::any_of(recent_numbers, has) ? number : sign;
}

character first_character(std::string_view text) {
  utf8proc_int32_t code = 0;
  const auto bytes = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                      static_cast<utf8proc_ssize_t>(text.size()), &code);
  if (bytes <= 0) return {character_class::sign, 1};
  return {class_of(code), static_cast<std::size_t>(bytes)};
}

std::size_t first_gpt2_word(std::string_view text) {
  for (const std::string_view contraction : {"'s", "'t", "'re", "'ve", "'m", "'ll", "'d"}) {
    if (text.starts_with(contraction)) return contraction.size();
  }
  std::size_t end = text.size() > 1 && text.front() == ' ' ? 1 : 0;
  const auto kind = first_character(text.substr(end)).kind;
  std::size_t last = 0;
  while (end < text.size()) {
    const auto next = first_character(text.substr(end));
    if (next.kind != kind) break;
    last = end;
    end += next.bytes;
  }
  // The last of several spaces is left for the word that follows.
  return kind == character_class::space && end < text.size() && last > 0 ? last : end;
}

character_class simple_class_of(char c) {
  if (c == ' ' || c == '\n' || c == '\t' || c == '\r') return character_class::space;
  const auto byte = static_cast<unsigned char>(c);
  const bool letter =
      byte >= 128 || (byte >= '0' && byte <= '9') || ((byte | 32U) >= 'a' && (byte | 32U) <= 'z');
  return letter ? character_class::letter : character_class::sign;
}

std::size_t first_simple_word(std::string_view text) {
  for (std::size_t i = 1; i < text.size(); ++i) {
    const auto before = simple_class_of(text[i - 1]);
    const auto kind = simple_class_of(text[i]);
    if (kind == character_class::space || (before != character_class::space && before != kind)) {
      return i;
    }
  }
  return text.size();
}

}  // namespace

std::size_t first_word_size(std::string_view text, word_split rule) {
  return rule == word_split::gpt2 ? first_gpt2_word(text) : first_simple_word(text);
}

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <string_view>

namespace starling::optimizers {

/// How a text is cut into words before bytes are merged. No token spans two words.
enum class word_split : unsigned char {
  /// 's|'t|'re|'ve|'m|'ll|'d| ?\p{L}+| ?\p{N}+| ?[^\s\p{L}\p{N}]+|\s+(?!\S)|\s+
  gpt2,
  /// That of `byte_pairs`: `simple_split_pattern`.
  simple,
};

/// One optional blank, then letters and digits or else signs. All but ASCII counts as letters.
inline constexpr std::string_view simple_split_pattern =
    R"([ \n\t\r]?[0-9A-Za-z\x{80}-\x{10FFFF}]+|[ \n\t\r]?[^ \n\t\r0-9A-Za-z\x{80}-\x{10FFFF}]+|)"
    R"([ \n\t\r])";

/// Returns the bytes of the first word of `text`, which is not empty: at least one. For `gpt2`, a
/// byte that is not part of valid UTF-8 counts as a sign.
std::size_t first_word_size(std::string_view text, word_split rule);

}  // namespace starling::optimizers

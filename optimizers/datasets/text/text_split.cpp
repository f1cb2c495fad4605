#include "optimizers/datasets/text/text_split.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "messages/types/random.hpp"
#include "optimizers/core/data/split.hpp"

namespace starling::optimizers {

namespace {

// Changing any of these makes a model's training text the test set of the run that continues it.
constexpr std::size_t passage_bytes_min = 512;
constexpr std::size_t further_bytes_mean = 1'536;
constexpr std::size_t line_bytes_max = 1'024;
constexpr std::size_t word_bytes_max = 64;
constexpr std::size_t hashed_bytes = 64;

/// The bytes up to the next end of a line. A long line ends at a blank, or else at a character.
std::size_t line_length(std::string_view rest) {
  const auto end = rest.substr(0, line_bytes_max).find_first_of("\r\n");
  if (end != std::string_view::npos) return end + (rest.substr(end).starts_with("\r\n") ? 2 : 1);
  if (rest.size() <= line_bytes_max) return rest.size();
  const auto blank = rest.substr(line_bytes_max, word_bytes_max).find_first_of(" \r\n");
  if (blank != std::string_view::npos) return line_bytes_max + blank + 1;
  constexpr std::size_t continuation_bytes_max = 3;
  const auto last = std::min(rest.size(), line_bytes_max + word_bytes_max + continuation_bytes_max);
  auto length = std::min(rest.size(), line_bytes_max + word_bytes_max);
  while (length < last && (static_cast<unsigned char>(rest[length]) & 0xC0U) == 0x80U) ++length;
  return length;
}

}  // namespace

text_halves split_text(std::string_view text, double test_fraction, std::uint64_t seed) {
  constexpr std::size_t passage_bytes_max = 8'192;
  text_halves halves;
  content_draws draws(seed);
  bool is_held_out = false;
  std::string passage;  // without white space
  for (std::size_t at = 0; at < text.size();) {
    const auto line = text.substr(at, line_length(text.substr(at)));
    (is_held_out ? halves.test : halves.train).append(line);
    at += line.size();
    const auto before = passage.size();
    for (const char c : line) {
      if (static_cast<unsigned char>(c) > ' ') passage += c;
    }
    if (passage.size() < passage_bytes_min) continue;
    const auto word = content_draws::word_of(std::as_bytes(std::span(passage).last(hashed_bytes)));
    // A line ends a passage with a probability in proportion to its length.
    const bool ends = messages::mix(word) % further_bytes_mean < passage.size() - before;
    if (!ends && passage.size() < passage_bytes_max) continue;
    is_held_out = draws.next(word) < test_fraction;
    passage.clear();
  }
  return halves;
}

}  // namespace starling::optimizers

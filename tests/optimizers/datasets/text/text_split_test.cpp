#include "optimizers/datasets/text/text_split.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>

using starling::optimizers::split_text;

namespace {

std::string numbered_lines(std::size_t first, std::size_t count, char end) {
  std::string text;
  for (auto i = first; i < first + count; ++i)
    text += "line " + std::to_string(i) + std::string(i % 47, '.') + end;
  return text;
}

}  // namespace

TEST_CASE("text that is appended moves no earlier byte, with or without lines") {
  for (const char end : {'\n', ' '}) {
    const auto text = numbered_lines(0, 30'000, end);
    const auto whole = split_text(text, 0.2, 7);
    CHECK(whole.train.size() + whole.test.size() == text.size());
    // Four standard deviations, with 500 passages of unequal lengths.
    const auto share = static_cast<double>(whole.test.size()) / static_cast<double>(text.size());
    CHECK(share > 0.11);
    CHECK(share < 0.29);
    for (const std::size_t size : {100U, 70'001U, 500'000U}) {
      const auto part = split_text(std::string_view(text).substr(0, size), 0.2, 7);
      CHECK(whole.train.starts_with(part.train));
      CHECK(whole.test.starts_with(part.test));
    }
    CHECK(split_text(text, 0.2, 8).test != whole.test);
  }
}

TEST_CASE("other line ends and trailing blanks move no line") {
  const auto text = numbered_lines(0, 5'000, '\n');
  const auto with_ends = [](const std::string& lines, std::string_view end) {
    std::string out;
    for (const char c : lines) out += c == '\n' ? end : std::string_view(&c, 1);
    return out;
  };
  const auto held_out = split_text(text, 0.2, 7).test;
  REQUIRE_FALSE(held_out.empty());
  for (const std::string_view end : {"\r\n", "\r", "  \n"})
    CHECK(split_text(with_ends(text, end), 0.2, 7).test == with_ends(held_out, end));
}

TEST_CASE("lines that are put in front move only the passages next to them") {
  const auto text = numbered_lines(0, 30'000, '\n');
  const auto before = split_text(text, 0.2, 7);
  const auto after = split_text(numbered_lines(50'000, 3'000, '\n') + text, 0.2, 7);
  constexpr std::size_t passage_bytes_max = 8'192;
  CHECK(after.test.ends_with(before.test.substr(passage_bytes_max)));
  CHECK(after.train.ends_with(before.train.substr(passage_bytes_max)));
}

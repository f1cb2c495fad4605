#include "optimizers/datasets/text/word_split.hpp"

#include <doctest/doctest.h>

#include <string>

using starling::optimizers::word_split;

namespace {

std::string cut(std::string_view text, word_split rule) {
  std::string out;
  while (!text.empty()) {
    const auto size = starling::optimizers::first_word_size(text, rule);
    out.append(text.substr(0, size)).append("|");
    text.remove_prefix(size);
  }
  return out;
}

}  // namespace

TEST_CASE("GPT-2 cuts off lower-case contractions, and cuts between letters, numbers and signs") {
  CHECK(cut("it's I'M x 'll", word_split::gpt2) == "it|'s| I|'|M| x| '|ll|");
  CHECK(cut("ab12½ é光!?😀", word_split::gpt2) == "ab|12½| é光|!?😀|");
  CHECK(cut("a\u1C89!1\U0001CCF9", word_split::gpt2) == "a\u1C89|!|1\U0001CCF9|");  // Unicode 16
}

TEST_CASE("GPT-2 leaves the last space of a run to the next word") {
  CHECK(cut("a   b\r\n\r\nc  ", word_split::gpt2) == "a|  | b|\r\n\r|\n|c|  |");
  CHECK(cut("a \tb \u00a0c", word_split::gpt2) == "a| |\t|b| |\u00a0|c|");
}

TEST_CASE("bytes that are not UTF-8 are signs to GPT-2, and letters to the simple rule") {
  CHECK(cut("a\xff\xe2\x82 b\xc3", word_split::gpt2) == "a|\xff\xe2\x82| b|\xc3|");
  CHECK(cut("a1\xff,.  b\n!", word_split::simple) == "a1\xff|,.| | b|\n!|");
}

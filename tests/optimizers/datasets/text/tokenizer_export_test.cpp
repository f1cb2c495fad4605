#include "optimizers/datasets/text/tokenizer_export.hpp"

#include <doctest/doctest.h>

#include "tests/support/tiny_gpt2.hpp"

using namespace starling::optimizers;

TEST_CASE("a tokenizer is the same after it was written and read") {
  const auto first = read_tokenizer(support::gpt2_vectors() / "model").value();
  const auto again = parse_tokenizer(files_of(*first)).value();
  CHECK(again->fingerprint() == first->fingerprint());
  CHECK(again->end_of_text() == first->end_of_text());
  CHECK(to_tokenizer(byte_pairs::of(first)).value() == first);
}

TEST_CASE("learned pairs encode alike as a written tokenizer") {
  const auto words =
      byte_pairs::learned_from("the café, the caffè; aaaa aaa\n\n  the end. the end.", 290);
  REQUIRE(words.pairs().size() > 5);
  const auto written = parse_tokenizer(files_of(*to_tokenizer(words).value())).value();
  const std::string text = "the aaaaa cafés,  it's the\nend.\xff <|endoftext|>";
  CHECK(written->encode(text) == words.tokens_of(text));
  CHECK_FALSE(written->end_of_text());
}

#include "optimizers/datasets/text/bpe_tokenizer.hpp"

#include <doctest/doctest.h>

#include "tests/support/tiny_gpt2.hpp"

using namespace starling::optimizers;

namespace {

using ids = std::vector<std::uint32_t>;

/// The bytes, then bc = 256, ab = 257, aa = 258, abc = 259.
tokenizer_definition small_definition() {
  tokenizer_definition out;
  for (int i = 0; i < 256; ++i)
    out.vocabulary.push_back(byte_level_spelling(std::string(1, static_cast<char>(i))));
  out.merges = {{"b", "c"}, {"a", "b"}, {"a", "a"}, {"a", "bc"}};
  for (const auto& [left, right] : out.merges) out.vocabulary.push_back(left + right);
  out.added = {{"<e>", 260}, {"<e>>", 261}};
  out.end_of_text = "<e>";
  return out;
}

}  // namespace

TEST_CASE("merges apply by rank, then from the left, and the longest added token wins") {
  const auto tokenizer = bpe_tokenizer::make(small_definition()).value();
  CHECK(tokenizer->encode("abc") == ids{259});
  CHECK(tokenizer->encode("aaa aab") == ids{258, 'a', ' ', 'a', 257});
  CHECK(tokenizer->encode("a<e>b<e>><e") == ids{'a', 260, 'b', 261, '<', 'e'});
  CHECK(tokenizer->encode("").empty());
  CHECK(tokenizer->encode(std::string(20'000, 'a')) == ids(10'000, 258));
  CHECK(tokenizer->end_of_text() == 260);
  CHECK(tokenizer->text_of(262).empty());
}

TEST_CASE("the tokens of any bytes decode to these bytes") {
  const auto tokenizer = bpe_tokenizer::make(small_definition()).value();
  std::string text = "abc<e>";
  for (int i = 0; i < 256; ++i) text += static_cast<char>(i);
  std::string decoded;
  for (const auto token : tokenizer->encode(text)) decoded += tokenizer->text_of(token);
  CHECK(decoded == text);
  CHECK(byte_level_spelling(" \n!\xad") == "ĠĊ!Ń");
}

TEST_CASE("the order of the merges is part of a tokenizer's fingerprint") {
  auto other = small_definition();
  std::swap(other.merges[0], other.merges[1]);
  CHECK(bpe_tokenizer::make(other).value()->fingerprint() !=
        bpe_tokenizer::make(small_definition()).value()->fingerprint());
}

TEST_CASE("a tokenizer that contradicts itself or exceeds a limit is rejected") {
  const auto changed = [](const auto& change) {
    auto definition = small_definition();
    change(definition);
    return bpe_tokenizer::make(definition);
  };
  support::check_error(changed([](auto& d) { d.vocabulary[65] = "AA"; }), "no token for byte 65");
  support::check_error(changed([](auto& d) { d.vocabulary[259] = "ab"; }), "'ab' twice");
  support::check_error(changed([](auto& d) { d.merges[1].second = "x"; }), "merge 2");
  support::check_error(changed([](auto& d) { d.added[1].id = 262; }), "leaves a gap");
  support::check_error(changed([](auto& d) { d.added[1].id = 5; }), "another token's");
  support::check_error(changed([](auto& d) { d.added[0].content = ""; }), "1 to 256 bytes");
  support::check_error(changed([](auto& d) { d.added.resize(added_tokens_max + 1); }), "too large");
}

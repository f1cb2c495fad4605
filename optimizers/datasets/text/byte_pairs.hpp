#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace starling::optimizers {

class bpe_tokenizer;

/// The two tokens that one stands for.
using token_pair = std::array<std::uint32_t, 2>;

/// Byte-pair tokens: the 256 bytes, and pairs of tokens that stand next to each other often. No
/// token reaches from one word into the next.
///
/// Paper: Sennrich, Haddow and Birch, "Neural machine translation of rare words with subword
///        units", ACL 2016.
class byte_pairs {
 public:
  /// `pairs`: what the tokens from 256 on stand for; each of tokens before it.
  explicit byte_pairs(std::vector<token_pair> pairs = {});

  /// Encodes and decodes with `given`, which is not null, and has no `pairs`.
  static byte_pairs of(std::shared_ptr<const bpe_tokenizer> given);

  /// Pairs until there are `vocabulary` tokens, or none stands anywhere twice. Of two that are as
  /// frequent the one with the lower tokens is taken.
  static byte_pairs learned_from(std::string_view text, std::size_t vocabulary);

  [[nodiscard]] std::vector<std::uint32_t> tokens_of(std::string_view text) const;
  /// The bytes of a token; none where there is no such token.
  [[nodiscard]] std::string_view text_of(std::size_t token) const;
  [[nodiscard]] std::size_t vocabulary() const;
  [[nodiscard]] const std::vector<token_pair>& pairs() const { return pairs_; }
  /// The token that ends a document, if there is one.
  [[nodiscard]] std::optional<std::uint32_t> end_of_text() const;
  /// Null unless it was made by `of`.
  [[nodiscard]] const std::shared_ptr<const bpe_tokenizer>& given() const { return given_; }

 private:
  std::vector<token_pair> pairs_;
  std::vector<std::string> texts_;  ///< By token.
  std::shared_ptr<const bpe_tokenizer> given_;
};

}  // namespace starling::optimizers

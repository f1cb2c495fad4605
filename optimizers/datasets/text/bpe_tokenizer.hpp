#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/datasets/text/word_split.hpp"

namespace starling::optimizers {

/// As many as an embedding can have; each number is exact in float32.
inline constexpr std::size_t tokenizer_tokens_max = 1'000'000;
inline constexpr std::size_t added_tokens_max = 10'000;
inline constexpr std::size_t added_token_bytes_max = 256;

/// A text that is one token wherever it occurs, such as <|endoftext|>.
struct added_token {
  std::string content;
  std::uint32_t id = 0;
  bool special = true;  ///< Only passed on to other programs.
};

/// A tokenizer as its files define it. Tokens are spelled as `byte_level_spelling` does.
struct tokenizer_definition {
  std::vector<std::string> vocabulary;                      ///< By token.
  std::vector<std::pair<std::string, std::string>> merges;  ///< The first has priority.
  std::vector<added_token> added{};  ///< Each is in the vocabulary, or numbered after it.
  std::string end_of_text{};         ///< One of `added`; empty: none.
  word_split split = word_split::gpt2;
};

/// Spells each byte as a visible character: a space is "Ġ".
std::string byte_level_spelling(std::string_view bytes);

/// Byte-level byte-pair encoding with a given vocabulary. Immutable, so threads may share it.
///
/// Paper: Radford et al., "Language models are unsupervised multitask learners", 2019, section 2.2.
class bpe_tokenizer {
 public:
  /// Errors: one sentence where a limit is exceeded, a byte has no token, a merge names tokens that
  ///         are missing, or the numbers of added tokens do not fit the vocabulary.
  static messages::result<std::shared_ptr<const bpe_tokenizer>, std::string> make(
      tokenizer_definition definition);

  /// Any bytes can be encoded. Cost: O(n log n) in the longest word.
  [[nodiscard]] std::vector<std::uint32_t> encode(std::string_view text) const;
  /// The bytes of a token; none where there is no such token.
  [[nodiscard]] std::string_view text_of(std::size_t token) const;
  [[nodiscard]] std::size_t size() const { return texts_.size(); }
  [[nodiscard]] std::optional<std::uint32_t> end_of_text() const { return end_of_text_; }
  [[nodiscard]] const tokenizer_definition& definition() const { return definition_; }
  /// 16 hexadecimal digits, the same for tokenizers that have the same tokens and rules.
  [[nodiscard]] const std::string& fingerprint() const { return fingerprint_; }

 private:
  struct merge {
    std::uint32_t rank = 0;
    std::uint32_t token = 0;
  };
  using word_cache = std::unordered_map<std::string_view, std::vector<std::uint32_t>>;

  explicit bpe_tokenizer(tokenizer_definition definition) : definition_(std::move(definition)) {}
  /// The first two return the error, or nothing.
  std::string index_vocabulary();
  std::string index_added_tokens();
  void take_fingerprint();
  [[nodiscard]] const merge* merge_of(std::uint32_t left, std::uint32_t right) const;
  [[nodiscard]] const added_token* added_at(std::string_view text) const;
  [[nodiscard]] std::vector<std::uint32_t> encode_word(std::string_view word) const;
  void encode_words(std::string_view text, word_cache& known, std::vector<std::uint32_t>& to) const;

  tokenizer_definition definition_;
  std::vector<std::string> texts_;
  std::array<std::uint32_t, 256> byte_tokens_{};
  std::unordered_map<std::uint64_t, merge> merges_;  ///< By left << 32 | right.
  /// By first byte, the longest first.
  std::array<std::vector<added_token>, 256> added_;
  std::optional<std::uint32_t> end_of_text_;
  std::string fingerprint_;
};

}  // namespace starling::optimizers

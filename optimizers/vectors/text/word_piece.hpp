#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::optimizers {

/// BERT's tokenizer: words and punctuation, then the longest known pieces from the left.
///
/// Paper: Devlin et al., "BERT", NAACL 2019.
class word_piece {
 public:
  struct options {
    bool lower_case = true;
    bool strip_accents = true;
  };

  /// `vocabulary`: the text of vocab.txt, one token per line. Errors: a special token is missing.
  static messages::result<word_piece, std::string> read(std::string_view vocabulary, options how);

  /// Returns [CLS], the text's tokens and [SEP]. A text that spells "[SEP]" stays ordinary text,
  /// and bytes that are not UTF-8 are skipped.
  [[nodiscard]] std::vector<std::int64_t> encode(std::string_view text) const;

  [[nodiscard]] std::int64_t unknown_token() const { return ids_.at(U"[UNK]"); }

 private:
  [[nodiscard]] std::vector<std::u32string> words_of(std::string_view text) const;
  void append_pieces(const std::u32string& word, std::vector<std::int64_t>& tokens) const;

  options how_;
  std::unordered_map<std::u32string, std::int64_t> ids_;
};

}  // namespace starling::optimizers

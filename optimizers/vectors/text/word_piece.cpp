#include "optimizers/vectors/text/word_piece.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include <utf8proc.h>

namespace starling::optimizers {

namespace {

/// A longer word is unknown.
constexpr std::size_t word_piece_characters_max = 100;

std::u32string word_piece_characters(std::string_view text) {
  std::u32string characters;
  while (!text.empty()) {
    utf8proc_int32_t character = 0;
    const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                       static_cast<utf8proc_ssize_t>(text.size()), &character);
    if (size > 0) characters.push_back(static_cast<char32_t>(character));
    text.remove_prefix(size > 0 ? static_cast<std::size_t>(size) : 1);
  }
  return characters;
}

enum class bert_character : unsigned char { letter, space, dropped, alone };

bool is_cjk_ideograph(utf8proc_int32_t c) {
  return (c >= 0x4E00 && c <= 0x9FFF) || (c >= 0x3400 && c <= 0x4DBF) ||
         (c >= 0xF900 && c <= 0xFAFF) || (c >= 0x20000 && c <= 0x2A6DF) ||
         (c >= 0x2A700 && c <= 0x2CEAF) || (c >= 0x2F800 && c <= 0x2FA1F);
}

bert_character bert_class_of(utf8proc_int32_t c) {
  const std::string_view category = utf8proc_category_string(c);
  if (c == '\t' || c == '\n' || c == '\r' || category[0] == 'Z') return bert_character::space;
  if (c == 0xFFFD || (category[0] == 'C' && category != "Cn")) return bert_character::dropped;
  const bool is_ascii_symbol = c < 128 && category[0] == 'S';
  if (category[0] == 'P' || is_ascii_symbol || is_cjk_ideograph(c)) return bert_character::alone;
  return bert_character::letter;
}

}  // namespace

messages::result<word_piece, std::string> word_piece::read(std::string_view vocabulary,
                                                           options how) {
  word_piece made;
  made.how_ = how;
  if (vocabulary.starts_with("\xEF\xBB\xBF")) vocabulary.remove_prefix(3);
  for (std::int64_t id = 0; !vocabulary.empty(); ++id) {
    const auto line = vocabulary.substr(0, vocabulary.find('\n'));
    vocabulary.remove_prefix(std::min(vocabulary.size(), line.size() + 1));
    made.ids_[word_piece_characters(line.substr(0, line.find_last_not_of(" \t\r") + 1))] = id;
  }
  for (const char* special : {"[CLS]", "[SEP]", "[UNK]"}) {
    if (made.ids_.contains(word_piece_characters(special))) continue;
    return messages::failure{std::string("it has no line ") + special +
                             " (accepted: a WordPiece vocabulary in UTF-8, one token per line)"};
  }
  return made;
}

std::vector<std::u32string> word_piece::words_of(std::string_view text) const {
  std::vector<std::u32string> words(1);
  const auto end_word = [&] {
    if (!words.back().empty()) words.emplace_back();
  };
  for (const char32_t character : word_piece_characters(text)) {
    std::array<utf8proc_int32_t, 8> parts{static_cast<utf8proc_int32_t>(character)};
    utf8proc_ssize_t count = 1;  // a canonical decomposition has at most four parts
    if (how_.strip_accents) {
      count = utf8proc_decompose_char(parts[0], parts.data(), 8, UTF8PROC_DECOMPOSE, nullptr);
    }
    for (const auto part : std::span(parts).first(static_cast<std::size_t>(count))) {
      const auto kind = bert_class_of(part);
      const bool is_accent = how_.strip_accents && utf8proc_category(part) == UTF8PROC_CATEGORY_MN;
      if (kind == bert_character::dropped || is_accent) continue;
      if (kind != bert_character::letter) end_word();
      if (kind == bert_character::space) continue;
      words.back().push_back(
          static_cast<char32_t>(how_.lower_case ? utf8proc_tolower(part) : part));
      if (kind == bert_character::alone) end_word();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

void word_piece::append_pieces(const std::u32string& word,
                               std::vector<std::int64_t>& tokens) const {
  const std::size_t before = tokens.size();
  std::size_t done = 0;
  while (done < word.size() && word.size() <= word_piece_characters_max) {
    const std::size_t prefix = done == 0 ? 0 : 2;
    std::u32string piece(prefix, U'#');
    piece.append(word, done);
    while (piece.size() > prefix && !ids_.contains(piece)) piece.pop_back();
    if (piece.size() == prefix) break;
    tokens.push_back(ids_.at(piece));
    done += piece.size() - prefix;
  }
  if (done == word.size()) return;
  tokens.resize(before);
  tokens.push_back(ids_.at(U"[UNK]"));
}

std::vector<std::int64_t> word_piece::encode(std::string_view text) const {
  std::vector<std::int64_t> tokens{ids_.at(U"[CLS]")};
  for (const auto& word : words_of(text)) append_pieces(word, tokens);
  tokens.push_back(ids_.at(U"[SEP]"));
  return tokens;
}

}  // namespace starling::optimizers

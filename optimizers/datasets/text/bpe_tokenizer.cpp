#include "optimizers/datasets/text/bpe_tokenizer.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <queue>
#include <span>

#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::optimizers {

namespace {

/// Visible characters of Latin-1 stand for themselves, and the other bytes for U+0100 and up.
const std::array<std::string, 256>& byte_spellings() {
  static const auto all = [] {
    std::array<std::string, 256> out;
    unsigned next = 256;
    for (unsigned byte = 0; byte < out.size(); ++byte) {
      const bool visible = (byte > 0x20 && byte < 0x7f) || (byte > 0xa0 && byte != 0xad);
      const unsigned code = visible ? byte : next++;
      if (code >= 0x80) out[byte] += static_cast<char>(0xc0U | code >> 6U);
      out[byte] += static_cast<char>(code < 0x80 ? code : 0x80U | (code & 0x3fU));
    }
    return out;
  }();
  return all;
}

/// The inverse of `byte_level_spelling`. A token with other characters stands for itself.
std::string spelled_bytes(std::string_view token) {
  static const auto bytes = [] {
    std::unordered_map<std::string_view, char> out;
    for (const auto& spelling : byte_spellings())
      out.emplace(spelling, static_cast<char>(out.size()));
    return out;
  }();
  std::string out;
  for (auto rest = token; !rest.empty();) {
    const auto found =
        bytes.find(rest.substr(0, static_cast<unsigned char>(rest[0]) < 0x80 ? 1 : 2));
    if (found == bytes.end()) return std::string(token);
    out += found->second;
    rest.remove_prefix(found->first.size());
  }
  return out;
}

std::string quoted_token(std::string_view token) {
  constexpr std::size_t shown_max = 40;
  return "'" + messages::printable(token.substr(0, shown_max)) + "'";
}

std::uint64_t merge_key(std::uint32_t left, std::uint32_t right) {
  return std::uint64_t{left} << 32U | right;
}

}  // namespace

std::string byte_level_spelling(std::string_view bytes) {
  std::string out;
  for (const char c : bytes) out += byte_spellings()[static_cast<unsigned char>(c)];
  return out;
}

messages::result<std::shared_ptr<const bpe_tokenizer>, std::string> bpe_tokenizer::make(
    tokenizer_definition definition) {
  if (definition.vocabulary.size() + definition.added.size() > tokenizer_tokens_max ||
      definition.merges.size() > tokenizer_tokens_max ||
      definition.added.size() > added_tokens_max) {
    return messages::failure{"it is too large (accepted: " + std::to_string(tokenizer_tokens_max) +
                             " tokens and merges, " + std::to_string(added_tokens_max) +
                             " added tokens)"};
  }
  bpe_tokenizer made(std::move(definition));
  auto why = made.index_vocabulary();
  if (why.empty()) why = made.index_added_tokens();
  if (!why.empty()) return messages::failure{std::move(why)};
  made.take_fingerprint();
  return std::make_shared<const bpe_tokenizer>(std::move(made));
}

std::string bpe_tokenizer::index_vocabulary() {
  std::unordered_map<std::string_view, std::uint32_t> ids;
  for (const auto& token : definition_.vocabulary) {
    if (token.empty()) return "token " + std::to_string(texts_.size()) + " is empty";
    if (!ids.emplace(token, static_cast<std::uint32_t>(texts_.size())).second) {
      return "the vocabulary has " + quoted_token(token) + " twice";
    }
    texts_.push_back(spelled_bytes(token));
  }
  for (std::size_t byte = 0; byte < byte_tokens_.size(); ++byte) {
    const auto found = ids.find(byte_spellings()[byte]);
    if (found == ids.end()) {
      return "the vocabulary has no token for byte " + std::to_string(byte) +
             " (accepted: a byte-level vocabulary with all 256)";
    }
    byte_tokens_[byte] = found->second;
  }
  std::uint32_t rank = 0;
  for (const auto& [left, right] : definition_.merges) {
    const auto first = ids.find(left);
    const auto second = ids.find(right);
    const auto both = ids.find(left + right);
    if (first == ids.end() || second == ids.end() || both == ids.end()) {
      return "merge " + std::to_string(rank + 1) + ", of " + quoted_token(left) + " and " +
             quoted_token(right) + ", needs a token that the vocabulary lacks";
    }
    merges_[merge_key(first->second, second->second)] = {rank++, both->second};
  }
  return {};
}

std::string bpe_tokenizer::index_added_tokens() {
  const auto& vocabulary = definition_.vocabulary;
  std::ranges::stable_sort(definition_.added, {}, &added_token::id);
  for (const auto& token : definition_.added) {
    if (token.content.empty() || token.content.size() > added_token_bytes_max) {
      return "added token " + std::to_string(token.id) + " must have 1 to " +
             std::to_string(added_token_bytes_max) + " bytes";
    }
    if (token.id == texts_.size()) {
      texts_.push_back(token.content);
    } else if (token.id >= vocabulary.size() || vocabulary[token.id] != token.content) {
      return "the added token " + quoted_token(token.content) + " has the number " +
             std::to_string(token.id) + ", which is another token's or leaves a gap";
    }
    added_[static_cast<unsigned char>(token.content[0])].push_back(token);
    if (token.content == definition_.end_of_text) end_of_text_ = token.id;
  }
  for (auto& tokens : added_) {
    std::ranges::stable_sort(tokens, std::greater(),
                             [](const auto& t) { return t.content.size(); });
  }
  return {};
}

void bpe_tokenizer::take_fingerprint() {
  messages::content_hash hash;
  const auto add = [&hash](const std::string& text) {
    hash.add(text.size());
    hash.add(std::as_bytes(std::span(text)));
  };
  hash.add(static_cast<std::uint64_t>(definition_.split));
  for (const auto& token : definition_.vocabulary) add(token);
  for (const auto& [left, right] : definition_.merges) {
    add(left);
    add(right);
  }
  for (const auto& token : definition_.added) add(token.content);
  fingerprint_ = hash.hex().substr(0, 16);
}

const bpe_tokenizer::merge* bpe_tokenizer::merge_of(std::uint32_t left, std::uint32_t right) const {
  const auto found = merges_.find(merge_key(left, right));
  return found == merges_.end() ? nullptr : &found->second;
}

const added_token* bpe_tokenizer::added_at(std::string_view text) const {
  for (const auto& token : added_[static_cast<unsigned char>(text[0])]) {
    if (text.starts_with(token.content)) return &token;
  }
  return nullptr;
}

/// Applies the merge of lowest rank, leftmost first, until none is left. Tokens form a linked list.
std::vector<std::uint32_t> bpe_tokenizer::encode_word(std::string_view word) const {
  constexpr auto removed = std::numeric_limits<std::uint32_t>::max();
  struct link {
    std::uint32_t token;
    std::size_t previous, next;  // outside the word: none
  };
  std::vector<link> links;
  for (std::size_t i = 0; i < word.size(); ++i) {
    links.push_back({byte_tokens_[static_cast<unsigned char>(word[i])], i - 1, i + 1});
  }
  const auto merge_at = [&](std::size_t i) -> const merge* {
    if (i >= links.size() || links[i].next >= links.size()) return nullptr;
    return merge_of(links[i].token, links[links[i].next].token);
  };
  using candidate = std::pair<std::uint32_t, std::size_t>;  // rank and position
  std::priority_queue<candidate, std::vector<candidate>, std::greater<>> queue;
  const auto consider = [&](std::size_t i) {
    if (const auto* found = merge_at(i)) queue.emplace(found->rank, i);
  };
  for (std::size_t i = 0; i < links.size(); ++i) consider(i);
  while (!queue.empty()) {
    const auto [rank, i] = queue.top();
    queue.pop();
    const auto* found = merge_at(i);
    if (found == nullptr || found->rank != rank) continue;  // a neighbour was merged since
    auto& right = links[links[i].next];
    right.token = removed;
    links[i].token = found->token;
    links[i].next = right.next;
    if (right.next < links.size()) links[right.next].previous = i;
    consider(links[i].previous);
    consider(i);
  }
  std::vector<std::uint32_t> out;
  for (std::size_t i = 0; i < links.size(); i = links[i].next) out.push_back(links[i].token);
  return out;
}

void bpe_tokenizer::encode_words(std::string_view text, word_cache& known,
                                 std::vector<std::uint32_t>& to) const {
  while (!text.empty()) {
    const auto word = text.substr(0, first_word_size(text, definition_.split));
    auto& tokens = known[word];
    if (tokens.empty()) tokens = encode_word(word);
    to.insert(to.end(), tokens.begin(), tokens.end());
    text.remove_prefix(word.size());
  }
}

std::vector<std::uint32_t> bpe_tokenizer::encode(std::string_view text) const {
  std::vector<std::uint32_t> out;
  word_cache known;
  for (std::size_t at = 0; at < text.size();) {
    const auto* added = added_at(text.substr(at));
    if (added == nullptr) {
      ++at;
      continue;
    }
    encode_words(text.substr(0, at), known, out);
    out.push_back(added->id);
    text.remove_prefix(at + added->content.size());
    at = 0;
  }
  encode_words(text, known, out);
  return out;
}

std::string_view bpe_tokenizer::text_of(std::size_t token) const {
  return token < texts_.size() ? std::string_view(texts_[token]) : std::string_view();
}

}  // namespace starling::optimizers

#include "optimizers/datasets/text/byte_pairs.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <queue>
#include <set>
#include <unordered_map>
#include <utility>

#include "optimizers/datasets/text/bpe_tokenizer.hpp"

namespace starling::optimizers {

namespace {

constexpr std::size_t byte_values = 256;
using tokens = std::vector<std::uint32_t>;

/// Words with the blank before them, and signs. Calls take(word) for each, in order.
template <class Take>
void each_word(std::string_view text, Take take) {
  while (!text.empty()) {
    const auto size = first_word_size(text, word_split::simple);
    take(text.substr(0, size));
    text.remove_prefix(size);
  }
}

tokens bytes_of(std::string_view word) {
  tokens out;
  for (const char c : word) out.push_back(static_cast<unsigned char>(c));
  return out;
}

/// Puts `whole` in place of each such pair.
void merge(tokens& word, token_pair pair, std::uint32_t whole) {
  std::size_t to = 0;
  for (std::size_t i = 0; i < word.size(); ++i) {
    const bool both = i + 1 < word.size() && word[i] == pair[0] && word[i + 1] == pair[1];
    word[to++] = both ? whole : word[i];
    if (both) ++i;
  }
  word.resize(to);
}

/// The words of a text, each once, and how often each pair of tokens stands in them.
class pair_counts {
 public:
  explicit pair_counts(std::string_view text) {
    std::map<std::string_view, std::int64_t> counts;
    each_word(text, [&](std::string_view one) { ++counts[one]; });
    for (const auto& [one, times] : counts) words_.push_back({bytes_of(one), times});
    for (std::size_t i = 0; i < words_.size(); ++i) count(i, 1);
  }

  /// The most frequent pair; false: none stands there twice.
  bool take_first(token_pair& out) {
    while (!first_.empty()) {
      const auto [times, pair] = first_.top();
      first_.pop();
      if (pairs_[pair].times != times) continue;  // it has changed since
      out = {~pair[0], ~pair[1]};
      return times > 1;
    }
    return false;
  }

  void put_together(token_pair pair, std::uint32_t whole) {
    const auto where = std::move(pairs_[turned(pair)].words);
    for (const std::size_t i : where) {
      count(i, -1);
      merge(words_[i].text, pair, whole);
      count(i, 1);
    }
  }

 private:
  struct word {
    tokens text;
    std::int64_t times;
  };
  struct places {
    std::int64_t times = 0;
    std::set<std::size_t> words{};  ///< It stood in them once.
  };
  /// So that of equals the lower is the largest.
  static token_pair turned(token_pair p) { return {~p[0], ~p[1]}; }

  void count(std::size_t i, std::int64_t sign) {
    const auto& one = words_[i];
    for (std::size_t k = 0; k + 1 < one.text.size(); ++k) {
      const auto pair = turned({one.text[k], one.text[k + 1]});
      auto& found = pairs_[pair];
      found.times += sign * one.times;
      if (sign > 0) found.words.insert(i);
      first_.push({found.times, pair});
    }
  }

  std::vector<word> words_;
  std::map<token_pair, places> pairs_;
  std::priority_queue<std::pair<std::int64_t, token_pair>> first_;
};

}  // namespace

byte_pairs::byte_pairs(std::vector<token_pair> pairs) : pairs_(std::move(pairs)) {
  for (std::size_t i = 0; i < byte_values; ++i) texts_.emplace_back(1, static_cast<char>(i));
  for (const auto& pair : pairs_) texts_.push_back(texts_.at(pair[0]) + texts_.at(pair[1]));
}

byte_pairs byte_pairs::of(std::shared_ptr<const bpe_tokenizer> given) {
  byte_pairs out;
  out.given_ = std::move(given);
  return out;
}

std::size_t byte_pairs::vocabulary() const {
  return given_ ? given_->size() : texts_.size();
}

std::optional<std::uint32_t> byte_pairs::end_of_text() const {
  return given_ ? given_->end_of_text() : std::nullopt;
}

byte_pairs byte_pairs::learned_from(std::string_view text, std::size_t vocabulary) {
  std::vector<token_pair> found;
  if (vocabulary <= byte_values) return byte_pairs(found);
  pair_counts counts(text);
  token_pair next{};
  while (byte_values + found.size() < vocabulary && counts.take_first(next)) {
    counts.put_together(next, static_cast<std::uint32_t>(byte_values + found.size()));
    found.push_back(next);
  }
  return byte_pairs(std::move(found));
}

std::vector<std::uint32_t> byte_pairs::tokens_of(std::string_view text) const {
  if (given_) return given_->encode(text);
  std::map<token_pair, std::uint32_t> whole;
  for (std::size_t i = 0; i < pairs_.size(); ++i) {
    whole.emplace(pairs_[i], static_cast<std::uint32_t>(byte_values + i));
  }
  tokens all;
  std::unordered_map<std::string_view, tokens> known;
  each_word(text, [&](std::string_view word) {
    auto& out = known[word];
    if (out.empty()) out = bytes_of(word);
    // In the order in which they were found.
    while (!whole.empty()) {
      auto first = std::numeric_limits<std::uint32_t>::max();
      for (std::size_t i = 0; i + 1 < out.size(); ++i) {
        const auto at = whole.find({out[i], out[i + 1]});
        if (at != whole.end()) first = std::min(first, at->second);
      }
      if (first == std::numeric_limits<std::uint32_t>::max()) break;
      merge(out, pairs_[first - byte_values], first);
    }
    all.insert(all.end(), out.begin(), out.end());
  });
  return all;
}

std::string_view byte_pairs::text_of(std::size_t token) const {
  if (given_) return given_->text_of(token);
  return token < texts_.size() ? std::string_view(texts_[token]) : std::string_view();
}

}  // namespace starling::optimizers

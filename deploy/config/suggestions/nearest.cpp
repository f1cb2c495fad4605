#include "deploy/config/suggestions/nearest.hpp"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

namespace starling::deploy {
namespace {

constexpr std::size_t considered_max = 100;  ///< Letters; whatever is longer is no slip of the pen.
constexpr std::size_t slips_max = 2;
constexpr std::size_t beginning_min = 3;  ///< Letters that can stand for a whole word.
constexpr std::size_t held_min = 4;       ///< The same, where they stand within it.

/// What other tools call a command, a key or a value, and what it is called here.
constexpr std::pair<std::string_view, std::string_view> synonyms[] = {
    {"train", "run"},          {"fit", "run"},
    {"start", "run"},          {"init", "config"},
    {"infer", "predict"},      {"test", "evaluate"},
    {"deploy", "provision"},   {"lr", "learning_rate"},
    {"batch_size", "batch"},   {"epochs", "local_epochs"},
    {"optimizer", "strategy"}, {"dataset", "data"},
    {"clients", "nodes"},      {"num_clients", "nodes"},
    {"timeout", "deadline"},   {"target", "label"},
    {"num_rounds", "rounds"},  {"fedavg", "sgd"},
    {"fedavg", "mean"},        {"average", "mean"},
    {"mnist", "idx"},          {"fashion_mnist", "idx"},
    {"table", "csv"},          {"images", "pictures"},
    {"gpu", "cuda"},           {"logistic", "softmax"}};

/// A word, unless there was another.
class only_one {
 public:
  void add(const std::string& word) {
    word_ = word;
    ++count_;
  }
  [[nodiscard]] std::string word() const { return count_ == 1 ? word_ : std::string(); }

 private:
  std::string word_;
  std::size_t count_ = 0;
};

/// What a hand varies without meaning another word.
std::string plain(std::string_view word) {
  std::string out;
  for (const char c : word) {
    const bool upper = c >= 'A' && c <= 'Z';
    out += c == '-' || c == ' ' ? '_' : upper ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return out;
}

}  // namespace

std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1);
  std::vector<std::size_t> above(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(above.begin(), above.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = above[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({above[j] + 1, row[j - 1] + 1, replaced});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) row[j] = std::min(row[j], before[j - 2] + 1);
    }
    before.swap(above);
    above.swap(row);
  }
  return above.back();
}

std::string nearest(std::string_view typed, std::span<const std::string> known) {
  if (typed.empty() || typed.size() > considered_max) return {};
  const std::string meant = plain(typed);
  const auto is_known = [&](std::string_view word) { return std::ranges::count(known, word) > 0; };
  for (const auto& [other, own] : synonyms) {
    if (other == meant && is_known(own) && !is_known(other)) return std::string(own);
  }
  only_one begun;
  only_one held;
  std::string best;
  std::size_t best_distance = slips_max + 1;
  for (const std::string& one : known) {
    const std::string word = plain(one);
    if (word == meant) return one;
    if (meant.size() >= beginning_min && word.starts_with(meant)) begun.add(one);
    const bool long_enough = std::min(word.size(), meant.size()) >= held_min;
    if (long_enough && (word.find(meant) != word.npos || meant.find(word) != meant.npos)) {
      held.add(one);
    }
    const std::size_t distance = edit_distance(meant, word);
    if (distance < best_distance && distance * 2 < word.size()) {
      best = one;
      best_distance = distance;
    }
  }
  if (!begun.word().empty()) return begun.word();
  return best.empty() ? held.word() : best;
}

std::string synonym_of(std::string_view typed) {
  auto word = plain(typed);
  const auto* found = std::ranges::find(synonyms, word, [](const auto& one) { return one.first; });
  return found == std::end(synonyms) ? word : std::string(found->second);
}

std::string did_you_mean(std::string_view typed, std::span<const std::string> known) {
  const std::string word = nearest(typed, known);
  return word.empty() ? word : "; did you mean " + word + '?';
}

}  // namespace starling::deploy

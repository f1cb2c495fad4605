#include "optimizers/datasets/table/spellings.hpp"

#include <algorithm>
#include <cmath>
#include <unordered_map>
#include <utility>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"

namespace starling::optimizers {
namespace {

std::string plain(const std::string& word, bool booleans) {
  if (const auto truth = booleans ? read_boolean(word) : std::nullopt) return *truth ? "1" : "0";
  std::string text = in_small_letters(word);
  if (text.size() > 1 && text.ends_with('.')) text.pop_back();
  return text.size() > 1 ? text : word;
}

/// By word: which one it is taken for, itself where no other is like it.
std::vector<std::size_t> most_usual(const word_book& book, bool booleans) {
  std::unordered_map<std::string, std::size_t> usual;
  for (std::size_t i = 0; i < book.words().size(); ++i) {
    const auto [at, fresh] = usual.try_emplace(plain(book.words()[i], booleans), i);
    if (!fresh && book.times()[i] > book.times()[at->second]) at->second = i;
  }
  std::vector<std::size_t> all;
  for (const auto& word : book.words()) all.push_back(usual.at(plain(word, booleans)));
  return all;
}

}  // namespace

bool are_booleans(const std::vector<std::string>& words) {
  return std::ranges::all_of(
      words, [](const auto& word) { return read_boolean(word).has_value() || is_missing(word); });
}

std::vector<std::string> merge_spellings(table_values& table, bool booleans) {
  std::vector<std::string> remarks;
  for (std::size_t c = 0; c < table.columns.size(); ++c) {
    auto& column = table.columns[c];
    if (!column.words || column.chosen || column.book.full()) continue;
    const auto usual = most_usual(column.book, booleans && are_booleans(column.book.words()));
    const auto& words = column.book.words();
    std::string merged;
    word_book left;
    std::vector<float> number(usual.size());
    for (std::size_t i = 0; i < usual.size(); ++i) {
      number[i] = static_cast<float>(*left.add(words[usual[i]]));
      if (usual[i] == i) continue;
      merged += (merged.empty() ? "'" : ", '") + words[i] + "' for '" + words[usual[i]] + "'";
    }
    if (merged.empty()) continue;
    for (std::size_t at = c; at < table.cells.size(); at += table.columns.size()) {
      float& cell = table.cells[at];
      if (!std::isnan(cell)) cell = number[static_cast<std::size_t>(cell)];
    }
    remarks.push_back("taken in '" + column.name + "': " + merged +
                      "; data.columns keeps them apart");
    column.book = std::move(left);
  }
  return remarks;
}

}  // namespace starling::optimizers

#include "optimizers/datasets/typed/level_index.hpp"

#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/table/spellings.hpp"

namespace starling::optimizers {

level_index::level_index(const std::vector<std::string>& levels)
    : are_truths_(are_booleans(levels)) {
  for (std::size_t i = 0; i < levels.size(); ++i) {
    exact_.try_emplace(levels[i], i);
    by_key_.try_emplace(key_of(levels[i]), i);
  }
}

std::string level_index::key_of(const std::string& text) const {
  if (const auto truth = are_truths_ ? read_boolean(text) : std::nullopt) return *truth ? "1" : "0";
  return level_key(text);
}

std::optional<std::size_t> level_index::find(const std::string& text) const {
  if (const auto found = exact_.find(text); found != exact_.end()) return found->second;
  const auto found = by_key_.find(key_of(text));
  return found == by_key_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace starling::optimizers

#include "optimizers/datasets/schema/majority_spelling.hpp"

#include <cstddef>
#include <set>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/table/spellings.hpp"

namespace starling::optimizers {
namespace {

/// The spellings of one name.
struct spelling_votes {
  std::map<std::string, std::size_t> sites;  ///< By spelling: how many have it.
  bool kept_apart = false;

  [[nodiscard]] std::string winner() const {
    auto best = sites.begin();
    for (auto one = sites.begin(); one != sites.end(); ++one) {
      if (one->second >= best->second) best = one;
    }
    return best->first;
  }
};

/// Whether all are truth values, and not all of one pair such as yes and no.
bool mixes_truth_values(const spellings_by_site& names) {
  std::set<std::string> all;
  for (const auto& own : names) {
    for (const auto* name : own) {
      if (!is_missing(*name)) all.insert(comparable_word(*name));
    }
  }
  const auto has = [&all](const char* a, const char* b) {
    return all.contains(a) || all.contains(b) ? 1 : 0;
  };
  return are_booleans({all.begin(), all.end()}) &&
         has("0", "1") + has("false", "true") + has("no", "yes") > 1;
}

}  // namespace

std::map<std::string, std::string> adopt_majority_spelling(const spellings_by_site& names,
                                                           spelled what) {
  const bool as_digits = what != spelled::column && mixes_truth_values(names);
  const auto key_of = [&](const std::string& name) -> std::string {
    if (what == spelled::column) return in_small_letters(name);
    if (const auto truth = as_digits ? read_boolean(name) : std::nullopt) return *truth ? "1" : "0";
    return what == spelled::level ? level_key(name) : comparable_word(name);
  };
  std::map<std::string, spelling_votes> votes;
  for (const auto& own : names) {
    std::set<std::string> spellings;
    std::set<std::string> keys;
    for (const auto* name : own) {
      if (!spellings.insert(*name).second) continue;
      const auto [key, is_new] = keys.insert(key_of(*name));
      ++votes[*key].sites[*name];
      votes[*key].kept_apart |= !is_new;
    }
  }
  std::map<std::string, std::string> changes;
  for (const auto& [key, vote] : votes) {
    if (vote.kept_apart) continue;
    const bool is_digit = as_digits && what == spelled::word && read_boolean(key).has_value();
    const auto common = is_digit ? key : vote.winner();
    for (const auto& [spelling, sites] : vote.sites) {
      if (spelling != common) changes[spelling] = common;
    }
  }
  for (const auto& own : names) {
    for (auto* name : own) {
      if (const auto change = changes.find(*name); change != changes.end()) *name = change->second;
    }
  }
  return changes;
}

}  // namespace starling::optimizers

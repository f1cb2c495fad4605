#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/knowledge/log/entry_table.hpp"
#include "actors/knowledge/patterns/action_estimate.hpp"

namespace starling::knowledge {

struct pattern_view_options {
  author_id self;
  std::size_t byzantine = 0;
  double discount = 0.95;
  std::size_t patterns_max = 10'000;  ///< Of one author.
};

/// Adds the observations of `later`, as if each had earned its mean reward, and takes its time.
void add_experience(pattern_entry& entry, const pattern_entry& later);
/// Removes the visits and next states of `earlier`, which `entry` continues. The reward stays.
void remove_experience(pattern_entry& entry, const pattern_entry& earlier);

/// Combines the authors' experience into a model, and plans on it by value iteration.
class pattern_view : public entry_table<pattern_entry> {
 public:
  explicit pattern_view(const pattern_view_options& options);

  /// The known actions of a state, sorted by name; valid until the next change.
  ///
  /// Cost: after a change, up to 405 passes (at a discount of 0.95) over the transitions that can
  ///       be reached from the state; then one look-up for each of those states.
  [[nodiscard]] const std::vector<action_estimate>& estimates(std::string_view state) const;
  [[nodiscard]] std::uint64_t visits() const { return visits_; }
  void set_byzantine(std::size_t byzantine) {
    options_.byzantine = byzantine;
    planned_.clear();
  }
  /// Counts the experience of a key that this agent has used before as its own.
  void add_former_self(const author_id& author) {
    former_selves_.insert(author);
    planned_.clear();
  }

 private:
  void before_change(const author_id& author, const pattern_entry* from,
                     const pattern_entry* to) override;
  /// All of an estimate but its value.
  [[nodiscard]] std::optional<action_estimate> combine(const votes& all) const;
  void plan_from(std::string_view start) const;

  pattern_view_options options_;
  std::set<author_id> former_selves_;
  std::size_t sweeps_ = 1;
  std::uint64_t visits_ = 0;
  mutable std::map<std::string, std::vector<action_estimate>, std::less<>> planned_;
};

}  // namespace starling::knowledge

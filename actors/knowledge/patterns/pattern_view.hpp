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
#include "actors/knowledge/patterns/experience.hpp"
#include "actors/knowledge/patterns/planner.hpp"

namespace starling::knowledge {

struct pattern_view_options {
  author_id self;
  std::size_t byzantine = 0;
  double discount = 0.95;
  std::size_t patterns_max = 10'000;  ///< Of one author.
  double step = step_default;
};

/// Combines the authors' experience into a model, and plans on it by value iteration.
class pattern_view : public entry_table<pattern_entry> {
 public:
  explicit pattern_view(const pattern_view_options& options);

  /// The known actions of a state, sorted by name; valid until the next change.
  [[nodiscard]] const std::vector<action_estimate>& estimates(std::string_view state) const;
  [[nodiscard]] std::uint64_t visits() const;

  /// An author's live entry, with what its other logs add.
  [[nodiscard]] pattern_entry merged(const author_id& author, const pattern_entry& live) const;
  /// Call after batches of the author were removed, and then offer the rest again.
  void clear_earlier(const author_id& author);
  void set_byzantine(std::size_t byzantine) {
    options_.byzantine = byzantine;
    planner_.clear();
  }
  /// Counts the experience of a key that this agent has used before as its own.
  void add_former_self(const author_id& author) {
    former_selves_.insert(author);
    planner_.clear();
  }

 private:
  void before_change(const author_id& author, const pattern_entry* from,
                     const pattern_entry* to) override;
  void on_outdated(const author_id& author, const pattern_entry& live,
                   const pattern_entry& offered) override;
  void on_repeated(const author_id& author, const pattern_entry& live,
                   const pattern_entry& equal) override;
  void keep_earlier(const author_id& author, const pattern_entry& entry);
  /// All of an estimate but its value.
  [[nodiscard]] std::optional<action_estimate> combine(const votes& all) const;
  [[nodiscard]] std::vector<action_estimate> model_of(std::string_view state) const;

  pattern_view_options options_;
  std::set<author_id> former_selves_;

  std::uint64_t visits_ = 0;
  /// The latest entry of each log that is not the live one, by author, key and log.
  std::map<author_id,
           std::map<std::pair<std::string, std::string>, std::map<std::uint64_t, pattern_entry>>>
      earlier_;
  mutable planner planner_;
};

}  // namespace starling::knowledge

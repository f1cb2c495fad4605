#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/knowledge/log/entry_table.hpp"

namespace starling::knowledge {

/// How many values of one author and field are kept beside a latest one that is not due yet.
inline constexpr std::size_t earlier_values_max = 8;

/// The graph that the authors' fields give at one time. Times are milliseconds since 1970.
class graph_view : public entry_table<field_entry> {
 public:
  using entry_table::entry_table;

  [[nodiscard]] std::optional<graph_field> field(const entry_key& key) const;
  [[nodiscard]] std::vector<graph_field> fields(std::string_view node) const;

  /// The view's clock never goes back.
  void advance(double now);
  [[nodiscard]] double now() const { return now_; }
  [[nodiscard]] std::optional<double> next_due() const;
  [[nodiscard]] std::size_t waiting_count() const { return waiting_.size(); }

  void watch(bool on);
  /// The fields that differ from what they were at the last call, while watched.
  std::vector<field_entry> take_changes();

 private:
  using waiting_key = std::tuple<std::string, std::string, author_id>;
  /// An author's values of a field whose latest is not due. Without the earlier ones, a field that
  /// is rewritten by an author whose clock is ahead would never have a value.
  struct waiting_values {
    std::vector<field_entry> values;  ///< Oldest first. Only the first can be due.
    double next_due = 0;
  };

  void before_change(const author_id& author, const field_entry* from,
                     const field_entry* to) override;
  void on_outdated(const author_id& author, const field_entry& live,
                   const field_entry& offered) override;
  [[nodiscard]] std::optional<graph_field> winner(const votes& all) const;
  void note_change(const entry_key& key);
  void hold(const author_id& author, const field_entry& entry);
  /// Drops the values that a due one hides, and sets the timer.
  void reschedule(const waiting_key& key);

  double now_ = 0;
  std::map<waiting_key, waiting_values> waiting_;
  std::set<std::pair<double, waiting_key>> timers_;
  bool watched_ = false;
  std::map<std::pair<std::string, std::string>, std::optional<graph_field>> before_;
};

}  // namespace starling::knowledge

#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "messages/types/time.hpp"

namespace starling::messages {

/// At most one deadline for each key. Equal deadlines come due in the order of their keys.
/// Cost: O(log n) for each call.
template <class Key>
class deadline_index {
 public:
  void set(const Key& key, time_point at) {
    const auto [entry, added] = by_key_.try_emplace(key, at);
    if (!added && entry->second == at) return;
    by_time_.erase({entry->second, key});
    entry->second = at;
    by_time_.emplace(at, key);
  }
  void erase(const Key& key) {
    const auto entry = by_key_.find(key);
    if (entry == by_key_.end()) return;
    by_time_.erase({entry->second, key});
    by_key_.erase(entry);
  }
  [[nodiscard]] std::optional<time_point> find(const Key& key) const {
    const auto entry = by_key_.find(key);
    return entry == by_key_.end() ? std::nullopt : std::optional(entry->second);
  }
  [[nodiscard]] std::optional<time_point> next() const {
    if (by_time_.empty()) return std::nullopt;
    return by_time_.begin()->first;
  }
  /// Removes and returns the key with the earliest deadline, if that has come.
  std::optional<Key> pop_due(time_point now) {
    if (by_time_.empty() || by_time_.begin()->first > now) return std::nullopt;
    const Key key = by_time_.begin()->second;
    erase(key);
    return key;
  }
  [[nodiscard]] const std::map<Key, time_point>& by_key() const { return by_key_; }

 private:
  std::map<Key, time_point> by_key_;
  std::set<std::pair<time_point, Key>> by_time_;
};

}  // namespace starling::messages

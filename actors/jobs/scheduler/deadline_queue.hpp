#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "messages/types/time.hpp"

namespace starling::actors::scheduling {

/// At most one deadline for each key. Equal deadlines come due in the order of their keys.
template <class Key>
class deadline_queue {
 public:
  void set(const Key& key, messages::time_point at) {
    const auto [entry, is_new] = by_key_.try_emplace(key, at);
    if (!is_new) by_time_.erase({std::exchange(entry->second, at), key});
    by_time_.emplace(at, key);
  }

  void cancel(const Key& key) {
    if (const auto entry = by_key_.extract(key)) by_time_.erase({entry.mapped(), key});
  }

  [[nodiscard]] std::optional<messages::time_point> find(const Key& key) const {
    const auto entry = by_key_.find(key);
    return entry == by_key_.end() ? std::nullopt : std::optional(entry->second);
  }

  [[nodiscard]] std::optional<messages::time_point> next() const {
    return by_time_.empty() ? std::nullopt : std::optional(by_time_.begin()->first);
  }

  /// Removes and returns the earliest key, if it is due.
  std::optional<Key> take_due(messages::time_point now) {
    if (by_time_.empty() || by_time_.begin()->first > now) return std::nullopt;
    auto key = std::move(by_time_.extract(by_time_.begin()).value().second);
    by_key_.erase(key);
    return key;
  }

 private:
  std::map<Key, messages::time_point> by_key_;
  std::set<std::pair<messages::time_point, Key>> by_time_;
};

}  // namespace starling::actors::scheduling

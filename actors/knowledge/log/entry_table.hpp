#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/knowledge/log/entries.hpp"

namespace starling::knowledge {

enum class offer_outcome : std::uint8_t { added, changed, known };

/// The order in which entries make room.
struct older_entry {
  template <class Entry>
  bool operator()(const Entry* a, const Entry* b) const {
    return a->time != b->time ? a->time < b->time : key_of(*a) < key_of(*b);
  }
};

/// One author's share of an `entry_table`.
template <class Entry>
struct author_share {
  std::size_t count = 0;
  std::size_t bytes = 0;
  /// Built when the author first exceeds its quota.
  std::unique_ptr<std::set<const Entry*, older_entry>> by_age;
};

/// The live entries of one kind: the latest of each author for each key, and of those the author's
/// newest `count_max`. They do not depend on the order in which entries are offered.
///
/// The table owns neither entries nor author ids: withdraw an entry before it is destroyed.
template <class Entry>
class entry_table {
 public:
  struct vote {
    const author_id* author;
    const Entry* entry;
  };
  using votes = std::vector<vote>;  ///< Sorted by author, and never empty.
  /// All keys with the same first part, by their second.
  using group = std::map<std::string, votes, std::less<>>;

  explicit entry_table(std::size_t count_max) : count_max_(count_max) {}
  entry_table(const entry_table&) = delete;
  entry_table& operator=(const entry_table&) = delete;
  virtual ~entry_table() = default;

  /// An entry that equals the live one takes its place, so that the earlier copy can be freed.
  offer_outcome offer(const author_id& author, author_share<Entry>& share, const Entry& entry) {
    const entry_key key = key_of(entry);
    votes& all = last_key_.find_or_add(last_group_.find_or_add(groups_, key.first), key.second);
    const auto place = place_of(all, author);
    if (place != all.end() && *place->author == author) {
      const Entry& live = *place->entry;
      if (supersedes(live, entry)) {
        on_outdated(author, live, entry);
        return offer_outcome::known;
      }
      const bool changed = supersedes(entry, live);
      if (changed) before_change(author, &live, &entry);
      if (!changed) on_repeated(author, live, entry);
      release(share, live);
      charge(share, entry);
      place->entry = &entry;
      return changed ? offer_outcome::changed : offer_outcome::known;
    }
    before_change(author, nullptr, &entry);
    if (all.empty()) ++keys_;
    all.insert(place, {&author, &entry});
    charge(share, entry);
    if (share.count <= count_max_) return offer_outcome::added;
    if (!share.by_age) index_by_age(author, share);
    ++evictions_;
    const Entry* oldest = *share.by_age->begin();
    withdraw(author, share, *oldest);
    return oldest == &entry ? offer_outcome::known : offer_outcome::added;
  }

  /// Removes this very entry if it is live. Nothing takes its place.
  void withdraw(const author_id& author, author_share<Entry>& share, const Entry& entry) {
    const entry_key key = key_of(entry);
    if (find(key, author) != &entry) return;
    before_change(author, &entry, nullptr);
    release(share, entry);
    const auto outer = groups_.find(key.first);
    const auto inner = outer->second.find(key.second);
    inner->second.erase(place_of(inner->second, author));
    if (!inner->second.empty()) return;
    --keys_;
    last_group_.map = nullptr;
    last_key_.map = nullptr;
    outer->second.erase(inner);
    if (outer->second.empty()) groups_.erase(outer);
  }

  [[nodiscard]] const group* find_group(std::string_view first) const {
    const auto found = groups_.find(first);
    return found == groups_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] const votes* find(const entry_key& key) const {
    const group* outer = find_group(key.first);
    if (outer == nullptr) return nullptr;
    const auto found = outer->find(key.second);
    return found == outer->end() ? nullptr : &found->second;
  }
  [[nodiscard]] const Entry* find(const entry_key& key, const author_id& author) const {
    const votes* all = find(key);
    if (all == nullptr) return nullptr;
    const auto place = place_of(*all, author);
    return place != all->end() && *place->author == author ? place->entry : nullptr;
  }
  [[nodiscard]] const auto& groups() const { return groups_; }
  [[nodiscard]] std::uint64_t evictions() const { return evictions_; }
  [[nodiscard]] std::size_t key_count() const { return keys_; }
  [[nodiscard]] std::size_t group_count() const { return groups_.size(); }

 private:
  /// `from` is null for an addition, and `to` for a removal.
  virtual void before_change(const author_id& author, const Entry* from, const Entry* to) = 0;
  virtual void on_outdated(const author_id& /*author*/, const Entry& /*live*/,
                           const Entry& /*offered*/) {}
  virtual void on_repeated(const author_id& /*author*/, const Entry& /*live*/,
                           const Entry& /*equal*/) {}

  /// Remembers the last place in a map. A batch is sorted by key, so the next is often close.
  template <class Map>
  struct cursor {
    const Map* map = nullptr;
    typename Map::iterator place{};

    typename Map::mapped_type& find_or_add(Map& in, std::string_view key) {
      int order = map == &in ? key.compare(place->first) : -1;
      if (order == 0) return place->second;
      const bool is_ahead = order > 0;
      for (int steps = 0; order > 0 && steps < 2; ++steps) {
        order = ++place == in.end() ? -1 : key.compare(place->first);
      }
      if (!is_ahead || order > 0) place = in.lower_bound(key);
      if (place == in.end() || place->first != key) {
        place = in.emplace_hint(place, key, typename Map::mapped_type());
      }
      map = &in;
      return place->second;
    }
  };

  template <class Votes>
  static auto place_of(Votes& all, const author_id& author) {
    return std::partition_point(all.begin(), all.end(),
                                [&](const vote& one) { return *one.author < author; });
  }
  static void charge(author_share<Entry>& share, const Entry& entry) {
    ++share.count;
    share.bytes += size_of(entry);
    if (share.by_age) share.by_age->insert(&entry);
  }
  static void release(author_share<Entry>& share, const Entry& entry) {
    --share.count;
    share.bytes -= size_of(entry);
    if (share.by_age) share.by_age->erase(&entry);
  }
  void index_by_age(const author_id& author, author_share<Entry>& share) const {
    share.by_age = std::make_unique<std::set<const Entry*, older_entry>>();
    for (const auto& outer : groups_) {
      for (const auto& inner : outer.second) {
        const auto place = place_of(inner.second, author);
        if (place == inner.second.end() || *place->author != author) continue;
        share.by_age->insert(place->entry);
      }
    }
  }

  std::size_t count_max_;
  std::size_t keys_ = 0;
  std::uint64_t evictions_ = 0;
  std::map<std::string, group, std::less<>> groups_;
  cursor<decltype(groups_)> last_group_;
  cursor<group> last_key_;
};

}  // namespace starling::knowledge

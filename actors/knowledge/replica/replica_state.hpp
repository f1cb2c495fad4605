#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/knowledge/graph/graph_view.hpp"
#include "actors/knowledge/log/author_log.hpp"
#include "actors/knowledge/patterns/pattern_view.hpp"
#include "actors/knowledge/replica/replica_types.hpp"
#include "messages/types/time.hpp"

// The inside of a `replica`, for the sources of this folder only.

namespace starling::knowledge {

inline constexpr std::size_t whole_record = std::numeric_limits<std::size_t>::max();

inline double milliseconds_of(messages::wall_time time) {
  return static_cast<double>(time.time_since_epoch().count()) / 1000;
}

/// The set of memories, and its net changes.
class memory_view : public entry_table<memory_entry> {
 public:
  using entry_table::entry_table;
  std::vector<memory_change> take_changes();

 private:
  void before_change(const author_id& author, const memory_entry* from,
                     const memory_entry* to) override;
  std::map<std::pair<memory_id, author_id>, bool> added_;
};

struct author_state {
  author_log log;
  std::tuple<author_share<pattern_entry>, author_share<memory_entry>, author_share<field_entry>>
      shares;

  template <class Entry>
  author_share<Entry>& share() {
    return std::get<author_share<Entry>>(shares);
  }
  [[nodiscard]] std::size_t live_bytes() const {
    return std::get<0>(shares).bytes + std::get<1>(shares).bytes + std::get<2>(shares).bytes;
  }
};

struct ban_state {
  banned_author summary;
  record proof;
};

template <class Entry>
using unsigned_entries = std::map<std::pair<std::string, std::string>, std::unique_ptr<Entry>>;

/// What this process has added to one of its author's patterns. An earlier process may have signed
/// more than this one knew, and then the addition is repeated on top of that.
struct recent_experience {
  pattern_entry added;    ///< Its time is that of the live entry that includes it.
  double since = 0;       ///< No entry from before this time includes any of `added`.
  double base_time = -1;  ///< Of the entry that it was added to, if there was one.
};

struct replica_state {
  /// The views point at the id, at the entries of the batches, and at the unsigned entries.
  using author_slot = std::pair<const author_id, author_state>;
  using bytes = std::span<const std::byte>;

  explicit replica_state(replica_options checked);

  // replica_merge.cpp
  status load();
  status load_unsigned_entries(const std::optional<author_id>& owner, entry_lists& inherited);
  status load_former_owners(const std::optional<author_id>& owner);
  /// Signs again, as this agent's, what the folder's previous owner has left.
  status adopt(entry_lists inherited);
  status accept(record_kind kind, bytes content, std::uint64_t source, merge_counts& counts);
  status accept_batch(const shared_batch& arrived, std::uint64_t source, merge_counts& counts);
  status accept_ban(record_kind kind, bytes content, std::uint64_t source, merge_counts& counts);
  [[nodiscard]] status authorise(const batch& arrived) const;
  /// Stores and applies a batch that is neither held nor replaced.
  status insert(shared_batch arrived, std::uint64_t source, merge_counts& counts);
  status impose(const banned_author& summary, record_kind kind, bytes proof, std::uint64_t source);
  void discard(author_slot& author, const batch& removed);
  void offer_all_again(author_slot& author);
  [[nodiscard]] messages::result<std::vector<std::byte>, error> bytes_of(
      const batch& held, std::size_t offset = 0, std::size_t size = whole_record) const;
  [[nodiscard]] messages::result<std::vector<float>, error> vector_of(
      const author_id& author, const memory_entry& entry) const;

  // replica_writes.cpp
  [[nodiscard]] status check_writer() const;
  template <class Entry>
  status write(Entry entry);
  status write_all(const entry_lists& entries);
  /// Adds observations to the own pattern.
  status write_experience(const pattern_entry& added);
  /// Repeats recent experience on top of the patterns of an own batch from an earlier process.
  status continue_patterns(const batch& earlier);
  void hold_unsigned(const entry_lists& entries);
  template <class Entry>
  void hold_unsigned(Entry entry);
  void drop_unsigned();
  status make_room(std::size_t size, std::size_t freed, std::size_t fields_freed);
  status seal();
  /// Replaces the own logs by the fields, and the newest other entries that fit into `bytes_max`.
  status sign_snapshot(std::size_t bytes_max);
  status sign(entry_lists entries, std::vector<log_position> replaces);

  pattern_view& view_for(const pattern_entry& /*entry*/) { return patterns; }
  memory_view& view_for(const memory_entry& /*entry*/) { return memories; }
  graph_view& view_for(const field_entry& /*entry*/) { return graph; }
  template <class Entry>
  offer_outcome offer(author_slot& author, const Entry& entry) {
    return view_for(entry).offer(author.first, author.second.share<Entry>(), entry);
  }
  template <class Entry>
  void withdraw(author_slot& author, const Entry& entry) {
    view_for(entry).withdraw(author.first, author.second.share<Entry>(), entry);
  }
  template <class Visit>
  static void for_each_entry(const entry_lists& entries, const Visit& visit) {
    for (const auto& entry : entries.patterns) visit(entry);
    for (const auto& entry : entries.memories) visit(entry);
    for (const auto& entry : entries.fields) visit(entry);
  }
  template <class Visit>
  void for_each_unsigned(const Visit& visit) const {
    for (const auto& one : std::get<0>(pending)) visit(*one.second);
    for (const auto& one : std::get<1>(pending)) visit(*one.second);
    for (const auto& one : std::get<2>(pending)) visit(*one.second);
  }
  [[nodiscard]] std::size_t unsigned_count() const {
    return std::get<0>(pending).size() + std::get<1>(pending).size() + std::get<2>(pending).size();
  }
  [[nodiscard]] const author_log* log_of(const author_id& author) const {
    const auto found = authors.find(author);
    return found == authors.end() ? nullptr : &found->second.log;
  }

  replica_options options;
  std::map<author_id, author_state> authors;
  author_slot& own;  ///< Always among `authors`.
  std::map<author_id, ban_state> bans;
  std::tuple<unsigned_entries<pattern_entry>, unsigned_entries<memory_entry>,
             unsigned_entries<field_entry>>
      pending;
  std::map<std::pair<std::string, std::string>, recent_experience> recent;
  pattern_view patterns;
  memory_view memories;
  graph_view graph;

  double now = 0;              ///< The caller's clock, in milliseconds since 1970.
  double latest_own_time = 0;  ///< Of the own patterns and memories.
  log_position last_signed;
  batch_hash last_signed_hash;

  bool loading = false;  ///< Records come from the store, so they are not stored again.
  merge_counts loaded;
  std::uint64_t revision = 0;
  std::uint64_t rejected_records = 0;
  double lag_seconds = 0;
  std::optional<std::vector<new_record>> new_records;
  std::vector<banned_author> new_bans;
};

}  // namespace starling::knowledge

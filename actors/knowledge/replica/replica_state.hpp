#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <cstring>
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
#include "messages/types/text_bytes.hpp"
#include "messages/types/time.hpp"

// The inside of a `replica`, for the sources of this folder only.

namespace starling::knowledge {

inline constexpr std::size_t whole_record = std::numeric_limits<std::size_t>::max();

inline double milliseconds_of(messages::wall_time time) {
  return static_cast<double>(time.time_since_epoch().count()) / 1000;
}

inline double just_after(double time) {
  return std::max(time + 0.001, std::nextafter(time, 2 * time));
}

/// Nodes of the graph that the protocol uses; their fields are ids in hexadecimal. As fields, they
/// pass through agents of earlier releases.
inline constexpr std::string_view tombstones_node = "$starling/forgotten";
inline constexpr std::string_view former_keys_node = "$starling/former";

inline bool is_reserved_node(std::string_view node) {
  return node == tombstones_node || node == former_keys_node;
}

/// The key of an unsigned entry in the store.
template <class Entry>
std::string unsigned_key_of(const Entry& entry) {
  const entry_key key = key_of(entry);
  std::string name =
      (std::is_same_v<Entry, field_entry> ? "f" : "p") + std::to_string(key.first.size()) + ':';
  const batch_hash hash = sha256_of(messages::bytes_of(name.append(key.first).append(key.second)));
  name.clear();
  if constexpr (std::is_same_v<Entry, memory_entry>) name = entry.embedder;
  return name.append(reinterpret_cast<const char*>(hash.value.data()), hash.value.size());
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

struct replica_state {
  /// The views point at the id, at the entries of the batches, and at the unsigned entries.
  using author_slot = std::pair<const author_id, author_state>;
  using bytes = std::span<const std::byte>;

  explicit replica_state(replica_options checked);

  // replica_load.cpp
  status load();
  /// Leaves out the batches whose entries this agent must sign again.
  status load_records(const std::optional<author_id>& owner, std::vector<shared_batch>& inherited);
  status load_unsigned_entries(const std::optional<author_id>& owner, entry_lists& inherited);
  status load_former_owners(const std::optional<author_id>& owner);
  /// Signs again, as this agent's, what the folder's previous owner has left.
  status adopt(const author_id& owner, entry_lists inherited);
  /// Signs, with the former key, an empty snapshot.
  status retire(const author_log& former);

  // replica_bans.cpp
  [[nodiscard]] bool is_lifted(const author_id& banned) const;
  status set_lifted(const author_id& banned, bool lifted);
  /// Writes the bans of former coordinators into the own log, for the present one.
  status carry_bans();
  status review_carried_ban(const field_entry& entry);
  /// A former coordinator's batches are not loaded, but say which of its bans it has lifted.
  void note_former_lifts(const batch& stored);
  /// By author and field: the latest time and value.
  std::map<std::pair<author_id, std::string>, std::pair<double, bool>> former_lifts;

  // replica_memories.cpp
  [[nodiscard]] const memory_view::vote* preferred_copy(const memory_id& id) const;
  /// The time up to which the author or a coordinator has forgotten a memory, or -1.
  [[nodiscard]] double forgotten_until(const author_id& author, const memory_id& id) const;
  [[nodiscard]] bool is_forgotten(const author_id& author, const memory_entry& entry) const {
    return entry.time <= forgotten_until(author, entry.id);
  }
  [[nodiscard]] bool holds_forgotten(const batch& held) const;
  /// The time for a tombstone, if this agent may forget the memory.
  [[nodiscard]] messages::result<double, error> time_to_forget(const memory_id& id) const;
  status write_tombstone(const memory_id& id, double until);
  status write_memory(memory_entry& entry, bool replaces, bool keeps_time = false);
  status purge();
  status purge_own();
  status purge_batch(author_slot& author, const shared_batch& held);

  // replica_merge.cpp
  [[nodiscard]] status check_vectors(const batch& arrived) const;
  /// Bans an author that takes over the entries of a banned key, if this is the coordinator.
  status check_former_keys(const batch& arrived);
  /// The entries of a held batch, with their vectors.
  [[nodiscard]] messages::result<entry_lists, error> entries_of(const batch& held) const;
  status accept(record_kind kind, bytes content, std::uint64_t source, merge_counts& counts);
  status accept_batch(const shared_batch& arrived, std::uint64_t source, merge_counts& counts);
  status accept_ban(record_kind kind, bytes content, std::uint64_t source, merge_counts& counts);
  [[nodiscard]] status authorise(const batch& arrived) const;
  /// Stores and applies a batch that is neither held nor replaced.
  status insert(shared_batch arrived, std::uint64_t source, merge_counts& counts);
  status impose(const banned_author& summary, record_kind kind, bytes proof, std::uint64_t source);
  void withdraw_batch(author_slot& author, const batch& removed);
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
  template <class Entry>
  status store_unsigned(Entry entry);
  /// Merges entries into the own ones. With `again`, also those that are signed already.
  status write_all(const entry_lists& entries, bool again = false);
  [[nodiscard]] bool has_expired() const;
  [[nodiscard]] bool is_coordinator() const { return options.coordinators.contains(own.first); }
  void hold_unsigned(const entry_lists& entries);
  template <class Entry>
  void hold_unsigned(Entry entry);
  void drop_unsigned();
  status make_room(std::size_t size, std::size_t freed, std::size_t kept_freed);
  status seal();
  /// Replaces the own logs by the live entries, with the newest patterns up to `bytes_max`.
  status sign_snapshot(std::size_t bytes_max);
  status sign(entry_lists entries, std::vector<log_position> replaces);

  pattern_view& view_for(const pattern_entry& /*entry*/) { return patterns; }
  memory_view& view_for(const memory_entry& /*entry*/) { return memories; }
  graph_view& view_for(const field_entry& /*entry*/) { return graph; }
  template <class Entry>
  offer_outcome offer(author_slot& author, const Entry& entry) {
    if constexpr (std::is_same_v<Entry, memory_entry>) {
      if (is_forgotten(author.first, entry)) {
        is_purge_due = true;
        return offer_outcome::known;
      }
    } else if constexpr (std::is_same_v<Entry, field_entry>) {
      is_purge_due = is_purge_due || entry.node == tombstones_node;
    }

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
  /// The memories in stored batches that are not admitted.
  std::multimap<memory_id, batch_hash> unused_memories;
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
  /// This agent's memories from an earlier embedder, by the hash of their text.
  std::map<std::size_t, memory_id> reembedded;
  bool is_purge_due = false;
  bool is_compaction_due = false;

  std::map<std::string, bool> warnings;  ///< Whether each has been reported.
};

}  // namespace starling::knowledge

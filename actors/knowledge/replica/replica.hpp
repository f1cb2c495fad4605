#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/knowledge/patterns/action_estimate.hpp"
#include "actors/knowledge/replica/replica_types.hpp"
#include "messages/types/time.hpp"

namespace starling::knowledge {

struct replica_state;

/// One agent's copy of all logs, and the patterns, memories and graph that follow from them.
///
/// A write is in the store and in the views when its call returns. A call that fails changes no
/// view. For one thread at a time, even the const members. See docs/protocols/knowledge.md.
class replica {
 public:
  using wall_time = messages::wall_time;

  /// Loads what the store holds. What the folder's previous owner wrote becomes this agent's.
  ///
  /// Errors: invalid options; not_authorised if the invitation does not grant writing;
  ///         wrong_dimension if the stored memories do not fit the options; storage.
  static messages::result<replica, error> open(replica_options options, wall_time now);
  replica(replica&& other) noexcept;
  replica& operator=(replica&& other) noexcept;
  ~replica();

  [[nodiscard]] const replica_options& options() const;
  /// Changes how patterns are combined from now on.
  void set_byzantine(std::size_t byzantine);

  /// Records one observation. An empty `next_state` ends the episode.
  [[nodiscard]] status learn(std::string_view state, std::string_view action, double reward,
                             std::string_view next_state, wall_time now);
  /// The action of greatest value among `actions`, or among all if that is empty; the first on a
  /// tie. None if nothing is known about any of them.
  [[nodiscard]] std::optional<action_estimate> best(
      std::string_view state, std::span<const std::string> actions = {}) const;
  /// All known actions of a state, sorted by name.
  [[nodiscard]] std::vector<action_estimate> estimates(std::string_view state) const;

  /// Storing a memory again renews its time. Without `metadata`, it keeps what it had.
  messages::result<memory_id, error> remember(std::string_view text, std::span<const float> vector,
                                              wall_time now,
                                              const std::optional<memory_metadata>& metadata = {});
  /// Stores a memory in place of another, which is forgotten. Without a vector, only the metadata
  /// changes.
  messages::result<memory_id, error> update(const memory_id& id, std::string_view text,
                                            std::span<const float> vector, wall_time now,
                                            const std::optional<memory_metadata>& metadata = {});
  /// Removes this agent's memories, or for a coordinator anyone's, from the logs and the store.
  /// Errors: invalid for an unknown id; not_authorised. Nothing is forgotten then.
  [[nodiscard]] status forget(std::span<const memory_id> ids, wall_time now);
  /// Newest first.
  [[nodiscard]] std::vector<memory_record> memories(const memory_filter& filter) const;
  /// Whether a memory's signed vector has this replica's embedder and dimension.
  [[nodiscard]] bool has_own_embedder(const memory_id& id) const;
  [[nodiscard]] std::optional<stored_memory> memory(const memory_id& id) const;
  /// The signed original, from the store if there is one.
  messages::result<std::vector<float>, error> vector_of(const memory_id& id) const;

  /// Writes a field, with a time that is later than that of its present value.
  [[nodiscard]] status put(std::string_view node, std::string_view field, field_value value,
                           wall_time now);
  /// Writes a field with the time in the entry. It succeeds without effect if this agent has
  /// written a later value. Errors: also future_time.
  [[nodiscard]] status put_dated(field_entry entry, wall_time now);
  [[nodiscard]] std::optional<graph_field> field(std::string_view node,
                                                 std::string_view name) const;
  /// Sorted by name, null values included.
  [[nodiscard]] std::vector<graph_field> fields(std::string_view node) const;
  void watch_graph(bool on);
  /// Lets fields appear whose time has come. Every call that takes `now` does so too.
  void advance(wall_time now);
  /// When the next waiting field is due.
  [[nodiscard]] std::optional<wall_time> next_deadline() const;

  /// Removes all that an author wrote, for good. A coordinator's ban spreads to all agents; that
  /// of another agent holds only here. Errors: invalid for this agent itself or a coordinator.
  [[nodiscard]] status ban(const author_id& author, std::string_view reason);
  [[nodiscard]] std::vector<banned_author> bans() const;
  /// A ban of this agent alone ends. After a shared one, which only a coordinator can lift, the
  /// author's folder may return with a new ticket.
  [[nodiscard]] status lift_ban(const author_id& author);
  /// On a coordinator: issues again the bans that agents bring from that one, now and later.
  [[nodiscard]] status adopt_bans(const author_id& former_coordinator);

  /// Signs and stores the writes since the last call, or a snapshot if one is due.
  [[nodiscard]] status seal(wall_time now);
  /// Seals, and returns all records.
  messages::result<std::vector<std::byte>, error> export_state(wall_time now);
  /// Errors: malformed, before anything is merged; storage.
  messages::result<merge_counts, error> merge(std::span<const std::byte> exported, wall_time now);

  /// The first call also reports what `open` loaded.
  replica_changes take_changes();
  [[nodiscard]] replica_statistics statistics() const;
  [[nodiscard]] std::vector<author_statistics> authors() const;
  /// What `open` loaded. Records that the options do not admit stay in the store, unused.
  [[nodiscard]] const merge_counts& loaded() const;

  // The members below are for the `synchronizer`.

  /// Verifies, stores and applies one record, and adds to `counts`. Returns why it was rejected.
  status accept(record_kind kind, std::span<const std::byte> bytes, std::uint64_t source,
                wall_time now, merge_counts& counts);
  /// Call after `accept`: removes the batches that hold forgotten memories.
  [[nodiscard]] status purge();
  /// Records are listed from the first call on.
  std::vector<new_record> take_new_records();
  [[nodiscard]] std::vector<log_head> heads() const;
  /// The authors whose ban or evidence other agents accept, sorted.
  [[nodiscard]] std::vector<author_id> shared_bans() const;
  /// Rises whenever `heads` or `shared_bans` change.
  [[nodiscard]] std::uint64_t revision() const;
  /// Appends the parts of `range` that are neither held nor replaced.
  void find_missing(const log_range& range, std::vector<log_range>& missing) const;
  /// Whether another batch than the head's is held at its last position.
  [[nodiscard]] bool contradicts(const log_head& head) const;
  /// The sequence number of the first batch held in `range`.
  [[nodiscard]] std::optional<std::uint64_t> first_held(const log_range& range) const;
  /// A batch, or without a position the shared ban of `author`. None if it is not held, or if the
  /// store fails.
  [[nodiscard]] std::optional<record> record_of(const author_id& author,
                                                std::optional<log_position> position) const;

 private:
  explicit replica(std::unique_ptr<replica_state> state);
  std::unique_ptr<replica_state> state_;
};

}  // namespace starling::knowledge

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/knowledge/log/batch.hpp"
#include "actors/knowledge/log/record_store.hpp"

namespace starling::knowledge {

/// What one author may hold. All agents of a swarm must use the same.
struct author_quota {
  std::size_t patterns = 10'000;  ///< The oldest make room.
  std::size_t memories = 10'000;  ///< One more is an error.
  std::size_t fields = 100'000;   ///< One more is an error.
  /// The oldest patterns make room; if that is not enough, the write is an error.
  std::size_t bytes = std::size_t{128} << 20U;
};

struct replica_options {
  std::shared_ptr<const messages::identity> identity{};
  /// Random, and new at every start. Its low 53 bits name the log that this process writes.
  std::uint64_t incarnation = 0;
  std::string network = "starling";
  /// From the ticket. Its role is coordinator, worker, specialist or scout, up to the first ':'.
  std::optional<messages::peer_invitation> invitation{};
  /// Who may write without a ticket, issue tickets and ban for everyone. The inviter of
  /// `invitation` is added; a coordinator lists itself. If there is none, the agent works alone
  /// and merges every author whose signatures are valid.
  std::set<author_id> coordinators{};

  std::size_t byzantine = 0;  ///< How many authors may lie about patterns.
  double discount = 0.95;     ///< From 0 to 0.999.
  std::size_t dimension = 384;
  std::string embedder = "hashing";
  author_quota quota{};
  std::size_t authors_max = 10'000;

  std::shared_ptr<record_store> store{};       ///< None: nothing outlives the replica.
  std::shared_ptr<batch_verifier> verifier{};  ///< None: one without a cache.
  double step = 0.1;  ///< The least weight of a new observation. 0 gives plain means.
  /// Whether memories from other embedders are accepted: from other agents, and from the store.
  bool merges_other_embedders = false;
  bool loads_other_embedders = false;
  /// The key with which the store was last used, if it is another, and its invitation. It signs
  /// that its entries have moved to `identity`.
  std::shared_ptr<const messages::identity> former_identity{};
  std::optional<messages::peer_invitation> former_invitation{};
};

/// Entries, by what a merge did with them. A ban or evidence counts as one entry, and so does a
/// record that cannot be verified.
struct merge_counts {
  std::size_t added = 0;
  std::size_t changed = 0;
  std::size_t known = 0;  ///< Held already, or outdated.
  std::size_t rejected = 0;
  status first_rejection{};
};

struct replica_statistics {
  std::size_t authors = 0;   ///< With at least one batch or entry.
  std::size_t patterns = 0;  ///< Distinct pairs of state and action.
  std::uint64_t visits = 0;  ///< As the authors claim them.
  std::size_t memories = 0;  ///< Distinct.
  std::size_t nodes = 0;
  std::size_t fields = 0;
  std::size_t waiting_fields = 0;  ///< Dated in the future.
  std::size_t batches = 0;
  std::size_t log_bytes = 0;
  std::size_t unsigned_entries = 0;
  std::size_t banned = 0;
  std::uint64_t rejected_records = 0;  ///< Since the start.
  /// How long after it was signed the last new batch of another author arrived, by both clocks.
  double lag_seconds = 0;
};

struct author_statistics {
  author_id author;
  std::string role;  ///< From the ticket; empty without one.
  std::size_t patterns = 0;
  std::size_t memories = 0;
  std::size_t fields = 0;
  std::size_t bytes = 0;  ///< Of these entries.
};

struct banned_author {
  author_id author;
  std::string reason;   ///< Printable.
  bool shared = false;  ///< Whether other agents accept the ban too.
  bool lifted = false;  ///< The key stays revoked, but its folder may return with a new ticket.
};

struct stored_memory {
  std::string text;
  std::vector<author_id> authors;  ///< Sorted.
};

/// A memory as one author has stored it.
struct memory_record {
  memory_id id;
  std::string text;
  author_id author;
  double time = 0;  ///< When it was last stored, in milliseconds since 1970.
  memory_metadata metadata{};
};

struct memory_filter {
  std::vector<memory_id> ids{};      ///< Empty: any.
  std::vector<author_id> authors{};  ///< Empty: any.
  memory_metadata where{};           ///< The metadata must have all these values.
  std::string contains{};            ///< A part of the text.
  double since = 0;                  ///< The earliest time.
  std::optional<double> before{};
  std::size_t offset = 0;  ///< How many of the newest matches to skip.
  std::size_t count = 0;   ///< 0: no limit.
};

/// An author has begun or ceased to hold a memory.
struct memory_change {
  memory_id id;
  author_id author;
  bool added = false;
};

/// Net changes since the last `take_changes`.
struct replica_changes {
  std::vector<memory_change> memories{};
  /// Only while `watch_graph` is on. A field that a ban has removed is null, with time 0.
  std::vector<field_entry> fields{};
  std::vector<banned_author> bans{};
  std::vector<std::string> warnings{};
};

/// A batch, ban or evidence, as it is sent and exported.
struct record {
  record_kind kind = record_kind::batch;
  std::vector<std::byte> bytes{};
};

/// A record that a replica has signed or accepted, and that its neighbours may lack.
struct new_record {
  author_id author;                      ///< Of the batch, or the one who is banned.
  std::optional<log_position> position;  ///< None for a ban or evidence.
  std::uint64_t source = 0;              ///< As given to `accept`; 0 for what is local.
};

}  // namespace starling::knowledge

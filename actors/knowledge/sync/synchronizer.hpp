#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "actors/knowledge/replica/replica.hpp"

namespace starling::knowledge {

/// A link to another agent, such as the number of a peer's session. Not 0.
using neighbour_id = std::uint64_t;

struct outgoing_message {
  neighbour_id to = 0;
  std::vector<std::byte> bytes;  ///< At most 1 MiB.
};

/// Whether a payload is the synchronizer's: it begins with 0x92 and a byte below 16.
[[nodiscard]] bool is_sync_message(std::span<const std::byte> payload);

/// Keeps a replica equal to those of its neighbours: it pushes new records, and fetches what a
/// comparison of heads shows to be missing. Links may lose, repeat and reorder messages.
///
/// After any call here or on the replica, send what `take_messages` returns.
class synchronizer {
 public:
  using wall_time = messages::wall_time;

  /// The replica must outlive this, and must not be moved.
  explicit synchronizer(replica& local);

  void connect(neighbour_id neighbour);
  void disconnect(neighbour_id neighbour);
  /// Returns why the message, or the first of its records, was rejected. Only malformed and
  /// bad_signature are certain to be the neighbour's fault.
  status receive(neighbour_id from, std::span<const std::byte> message, wall_time now);
  /// Call once per interval: seals the replica, and sends each neighbour a summary. To send a
  /// write sooner, call `replica::seal`.
  status tick(wall_time now);
  std::vector<outgoing_message> take_messages();

  /// Equal for two replicas that hold the same batches and shared bans.
  const batch_hash& digest();
  /// Whether the neighbour's last summary equals this replica's.
  [[nodiscard]] bool in_sync(neighbour_id neighbour);
  /// The most batches that one neighbour has announced and not yet sent.
  [[nodiscard]] std::uint64_t missing_batches() const;

 private:
  struct neighbour_state {
    std::optional<batch_hash> digest;  ///< From its last summary.
    batch_hash compared_with;          ///< This replica's digest at that time.
    std::uint64_t repeats = 0;         ///< Summaries in a row with these two digests.
    unsigned answers_left = 2;         ///< Until the next tick.
    std::deque<log_range> wanted;
    std::vector<log_range> disputed;  ///< Held here with another hash.
    std::vector<author_id> wanted_bans;
    std::optional<wall_time> requested;  ///< When the open request was sent.
    std::vector<log_range> requested_ranges;
  };

  void on_summary(neighbour_id from, const batch_hash& theirs);
  void on_heads(neighbour_id from, std::span<const log_head> heads,
                std::span<const author_id> bans);
  status on_records(neighbour_id from, std::span<const record> records, wall_time now);
  void send_heads(neighbour_id to);
  void send_request(neighbour_id to, wall_time now);
  void send_reply(neighbour_id to, std::span<const log_range> ranges,
                  std::span<const author_id> bans);
  void push_new_records();

  replica* local_;
  std::map<neighbour_id, neighbour_state> neighbours_;
  std::vector<outgoing_message> outbox_;
  batch_hash digest_;
  std::optional<std::uint64_t> digest_revision_;
};

}  // namespace starling::knowledge

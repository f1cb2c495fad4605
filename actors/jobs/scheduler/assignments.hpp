#pragma once

#include "actors/jobs/scheduler/state.hpp"

// The life of an assignment. These functions keep the tables that index it in step.
//
//   waiting -> sent -> started -> answered
//      |        |         |
//      +--------+         +-> lost      a late result turns both into answered
//               +-----------> revoked

namespace starling::actors::scheduling {

/// An assignment with what it belongs to. Valid until its shard gains or loses an assignment.
struct assignment_ref {
  open_job& job;
  shard& part;
  assignment& copy;

  [[nodiscard]] shard_key key() const { return {job.record.number, part.record.shard}; }
  [[nodiscard]] assignment_state state() const { return copy.record.state; }
  [[nodiscard]] messages::shard_id id() const {
    return {job.record.id, part.record.shard, part.record.first, part.record.items};
  }
};

[[nodiscard]] std::optional<assignment_ref> find_assignment(const state& all, const peer_id& worker,
                                                            const messages::shard_id& id);
/// One that exists.
[[nodiscard]] assignment_ref assignment_at(state& all, shard_key key, const peer_id& worker);
/// Whether this key holds, has answered or has lost the shard.
[[nodiscard]] bool has_had_turn(const shard& part, const peer_id& worker);

/// The next message to a session with a link.
worker_orders& orders_for(state& all, session& to);

/// Queues a shard for a session. An earlier assignment of its key must not be open.
assignment_ref assign(state& all, open_job& job, shard& part, session& to);
/// Records that the holder has it, whether it was just sent or the holder says so.
void mark_sent(state& all, assignment_ref which);
void mark_started(state& all, assignment_ref which);
/// Adds it to the next message to its holder.
void send_assignment(state& all, assignment_ref which);
/// Tells the holder, if it has been sent the shard, to forget it.
void send_release(state& all, assignment_ref which);

/// Takes it from its holder, if it has one, and frees the credit. The shard is placed again.
void close_assignment(state& all, assignment_ref which, assignment_state next);
/// Closes it without blame. One that was never sent is removed.
void revoke(state& all, assignment_ref which);
void lose(state& all, assignment_ref which);
/// Gives a lost assignment to another process with the same key.
void retry(state& all, assignment_ref which, session& to);

}  // namespace starling::actors::scheduling

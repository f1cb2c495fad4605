#pragma once

#include <deque>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

#include "actors/core/link/batches_actor.hpp"
#include "actors/core/link/slow_transfers.hpp"
#include "actors/core/plan/handles_actor.hpp"

namespace starling::actors {

class archive;
class receiver_turns;

/// An edge of the topology: counts what passes and hands it on as its link says; or, without one,
/// many edges that hand on at once.
class link_actor : public batch_link_handle::base {
 public:
  /// `batch`: of a direct link, its queue in the wiring's `batches`.
  link_actor(caf::actor_config& config, std::unique_ptr<transports::link> link,
             std::shared_ptr<const wiring> wires, batch_queue<messages::letter>* batch = nullptr);

  behavior_type make_behavior() override;
  caf::resumable::resume_result resume(caf::execution_unit* worker,
                                       std::size_t messages_max) override;
  /// The wiring may hold handles of links: they would keep each other alive.
  void on_exit() override { wires_.reset(); }
  /// For a snapshot: the state of an emulated link. No other kind has one that can be saved.
  void exchange(archive& a);
  /// For a snapshot, too.
  slow_transfers& transfers() { return transfers_; }

 private:
  using addressed_letter = std::pair<std::uint32_t, messages::letter*>;

  void carry(messages::letter& what);
  void carry_batch();
  /// `due`: with their receivers. Without `turns`, the scheduler runs these.
  void deliver(std::vector<addressed_letter>& due, receiver_turns* turns);
  void run_receivers(std::span<const addressed_letter> due, receiver_turns& turns);
  /// Null if the receiver lives in this process.
  [[nodiscard]] const link_handle* host_of(const messages::letter& what) const;
  template <class Handle>
  void pass(const Handle& to, messages::letter& what, std::uint64_t size);

  std::unique_ptr<transports::link> link_;  // null: direct delivery
  std::shared_ptr<const wiring> wires_;
  batch_queue<messages::letter>* batch_;
  std::map<messages::round_number, std::deque<messages::letter>> by_round_;
  slow_transfers transfers_;
};

/// `link`: null for direct delivery.
batch_link_handle spawn_link(const std::shared_ptr<const wiring>& wires,
                             std::unique_ptr<transports::link> link,
                             batch_queue<messages::letter>* batch = nullptr);

}  // namespace starling::actors

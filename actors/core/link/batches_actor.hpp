#pragma once

#include <deque>

#include <caf/resumable.hpp>

#include "actors/core/link/batch_queue_driver.hpp"
#include "actors/core/plan/handles_actor.hpp"
#include "actors/core/reports/packed_report.hpp"

namespace starling::actors {

/// A link that also takes `wake_up`: there are letters in its batch.
using batch_link_handle = link_handle::extend<caf::reacts_to<wake_up>>;

/// What a link needs of its receivers to run them.
struct direct_receivers {
  void (*prefetch_actor)(const member_handle&);  ///< Accepts null.
  /// False: the receiver is busy, and must be sent the letter.
  bool (*hear_if_idle)(const member_handle&, const messages::letter&, caf::execution_unit&);
};

/// What waits for the actors that all members send to: the monitor and the direct links. The first
/// item of a batch wakes its actor. Virtual time uses none, because a snapshot reads the mailboxes.
struct message_batches {
  static constexpr std::size_t receivers_in_a_row = 2048;

  struct direct_link {
    batch_queue<messages::letter> letters{actor_kind::link};
    batch_link_handle actor;
  };

  /// The link that carries letters to `receiver`. It serves members that were spawned one after
  /// the other, and so lie close together in memory. There must be links.
  direct_link& link_to(messages::node_id receiver) {
    return links[receiver.value / receivers_in_a_row % links.size()];
  }

  batch_queue<packed_report> reports{actor_kind::monitor};
  std::deque<direct_link> links;  ///< As `wiring::direct_links`.
  /// A link runs its receivers itself, while their letters are in its core's cache.
  bool links_resume_receivers = false;
  /// With that: begins to load what a receiver's step reads through its pointers.
  void (*prefetch_receiver)(const caf::resumable&) = nullptr;
  direct_receivers receivers{};  ///< With that, too.
};

}  // namespace starling::actors

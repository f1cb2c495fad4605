#pragma once

#include <deque>

#include <caf/resumable.hpp>

#include "actors/core/link/batch_queue_driver.hpp"
#include "actors/core/plan/handles_actor.hpp"

namespace starling::actors {

/// A link that also takes `wake_up`: there are letters in its batch.
using batch_link_handle = link_handle::extend<caf::reacts_to<wake_up>>;

/// What waits for the actors that all members send to: the monitor and the direct links. The first
/// item of a batch wakes its actor. Virtual time uses none, because a snapshot reads the mailboxes.
struct message_batches {
  static constexpr std::size_t receivers_in_a_row = 2048;

  struct direct_link {
    batch_queue<messages::letter> letters;
    batch_link_handle actor;
  };

  /// The link that carries letters to `receiver`. It serves members that were spawned one after
  /// the other, and so lie close together in memory. There must be links.
  direct_link& link_to(messages::node_id receiver) {
    return links[receiver.value / receivers_in_a_row % links.size()];
  }

  batch_queue<member_report> reports;
  std::deque<direct_link> links;  ///< As `wiring::direct_links`.
  /// A link gives its receivers their turn itself, while their letters are in its core's cache.
  bool links_resume_receivers = false;
  /// With that: begins to load what a receiver's step will read.
  void (*prefetch_receiver)(const caf::resumable&) = nullptr;
};

}  // namespace starling::actors

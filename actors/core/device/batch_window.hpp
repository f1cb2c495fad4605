#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "messages/types/time.hpp"

namespace starling::actors {

/// Decides when an idle device begins with the nodes that wait for it: when all are there that the
/// round expects, or when no other has come for a while.
///
/// A node may never come. So after a batch that lacked some, the device waits no longer than that
/// batch took, which at most doubles the time.
class batch_window {
 public:
  /// Longer than a busy system keeps a thread from running.
  static constexpr messages::duration patience_max = std::chrono::milliseconds(250);

  void note_arrival(messages::time_point now) { last_arrival_ = now; }
  void note_batch(bool was_complete, messages::duration took) {
    patience_ = was_complete ? patience_max : std::min(took, patience_max);
  }

  /// When the batch begins, unless another node comes before.
  [[nodiscard]] messages::time_point begins_at(bool is_complete) const {
    return is_complete ? last_arrival_ : last_arrival_ + patience_;
  }

 private:
  messages::time_point last_arrival_;
  messages::duration patience_ = patience_max;
};

}  // namespace starling::actors

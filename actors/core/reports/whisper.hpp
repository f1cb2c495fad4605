#pragma once

#include <memory>
#include <optional>
#include <tuple>

#include "aggregation/attacks/attack.hpp"
#include "messages/vocabulary/round_messages.hpp"

// What a conspiracy hears and says. It stays in the process: no link carries it.

namespace starling::actors {

/// A proposal as the conspiracy gets to know it, whatever becomes of it on its links.
struct whisper {
  messages::node_id from;
  messages::model_update what;  ///< Of an adversary: what it would honestly propose.
  messages::tensor base;        ///< Shape: d; only of an adversary: the model it started from.

  static auto saved_fields(auto& self) { return std::tie(self.from, self.what, self.base); }
};

/// What an adversary is to tell in `round`.
struct forgery {
  messages::round_number round;
  std::optional<messages::tensor> parameters;  ///< Shape: d; none: it says nothing.
  /// What the attack has become by then: the liars write it down.
  std::shared_ptr<const aggregation::attack> learned{};

  static auto saved_fields(auto& self) {
    return std::tie(self.round, self.parameters, self.learned);
  }
};

}  // namespace starling::actors

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "messages/types/strong.hpp"

namespace starling {
class topics;
}

namespace starling::actors {

/// All nodes are boards, and none of them could train in this round.
struct board_failure {
  messages::round_number round;
};

/// What a run needs of the links to its boards. Any thread may call it.
class board_gateway {
 public:
  virtual ~board_gateway() = default;

  /// On a host, before the run: the gateways tell each other whether their boards train.
  virtual void share_progress(std::shared_ptr<topics> hosts, const std::string& own_host) = 0;
  /// Lets go of the run's actors.
  virtual void disconnect() = 0;
  /// Whether a round waits for its first update. No deadline counts as missed meanwhile.
  [[nodiscard]] virtual bool awaits_training() const = 0;
  /// Why it has stopped the run; none if it has not.
  [[nodiscard]] virtual std::optional<board_failure> failure() const = 0;
};

}  // namespace starling::actors

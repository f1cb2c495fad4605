#pragma once

#include <algorithm>
#include <concepts>

#include "messages/agent/fixed_point.hpp"

namespace starling::optimizers {

/// Whether a loss has left the level that it had at the last alarm: a two-sided CUSUM that allows a
/// quarter of the threshold each time (Page 1954, "Continuous inspection schemes").
class drift_detector {
 public:
  /// The first loss is a change, and with a threshold of 0 each is. Neither is negative.
  constexpr bool changed(messages::q20 loss, messages::q20 threshold) {
    risen_ = std::max<messages::q20>(0, risen_ + loss - level_ - threshold / 4);
    fallen_ = std::max<messages::q20>(0, fallen_ + level_ - loss - threshold / 4);
    if (level_ >= 0 && std::max(risen_, fallen_) < threshold) return false;
    level_ = loss;
    risen_ = fallen_ = 0;
    return true;
  }
  /// The same for a loss in floating point. Both numbers are capped at 128.
  template <std::floating_point Real, class Number>
  bool changed(Real loss, Number threshold) {
    return changed(messages::to_q20(static_cast<float>(loss)),
                   messages::to_q20(static_cast<float>(threshold)));
  }

 private:
  messages::q20 level_ = -1;
  messages::q20 risen_ = 0;
  messages::q20 fallen_ = 0;
};

}  // namespace starling::optimizers

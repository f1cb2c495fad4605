#include "actors/core/plan/pause_switch_driver.hpp"

namespace starling::actors {

void pause_switch::set(bool& reason, bool value) {
  const std::scoped_lock lock(mutex_);
  reason = value;
  const bool wanted = (requested_ || throttled_) && !released_;
  if (wanted == paused_) return;
  const auto now = std::chrono::steady_clock::now();
  if (!wanted) total_ = total() + std::chrono::duration_cast<messages::duration>(now - since_);
  since_ = now;
  paused_ = wanted;
  resumed_.notify_all();
}

void pause_switch::abandon() {
  abandoned_ = true;
  release();
}

void pause_switch::wait() {
  if (!paused_) return;
  std::unique_lock lock(mutex_);
  resumed_.wait(lock, [this] { return !paused_; });
}

}  // namespace starling::actors

#include "actors/plan/pause_switch_driver.hpp"

namespace starling::actors {

void pause_switch::pause() {
  const std::scoped_lock lock(mutex_);
  if (paused_ || released_) return;
  since_ = std::chrono::steady_clock::now();
  paused_ = true;
}

void pause_switch::resume() {
  const std::scoped_lock lock(mutex_);
  if (!paused_) return;
  total_ = total() + std::chrono::duration_cast<messages::duration>(
                         std::chrono::steady_clock::now() - since_);
  paused_ = false;
  resumed_.notify_all();
}

void pause_switch::release() {
  released_ = true;
  resume();
}

void pause_switch::wait() {
  if (!paused_) return;
  std::unique_lock lock(mutex_);
  resumed_.wait(lock, [this] { return !paused_; });
}

}  // namespace starling::actors

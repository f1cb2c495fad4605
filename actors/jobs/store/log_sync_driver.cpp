#include "actors/jobs/store/log_sync_driver.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "messages/threads/thread_driver.hpp"

namespace starling::actors {

log_sync::log_sync(const std::filesystem::path& file)
    : log_(weakly_canonical(file).string() + "-wal"),
      connection_(file),
      thread_(messages::start_thread(
          [this](const std::exception_ptr& /*problem*/) {
            error_ = ENOMEM;  // until the next round, which waits first, has synced
            stop_catching_up();
            return messages::after_failure::restart;
          },
          [this](const std::stop_token& stop) { run(stop); })) {}

bool log_sync::catch_up() {
  const std::scoped_lock lock(mutex_);
  const auto before = folding_;
  folding_ = before == folding::caught_up ? folding::at_leisure : folding::catching_up;
  if (before == folding::at_leisure) changed_.notify_one();
  return before == folding::caught_up;
}

void log_sync::stop_catching_up() {
  const std::scoped_lock lock(mutex_);
  folding_ = folding::at_leisure;
}

bool log_sync::is_catching_up() {
  const std::scoped_lock lock(mutex_);
  return folding_ == folding::catching_up;
}

void log_sync::run(const std::stop_token& stop) {
  bool unfolded = false;
  for (unsigned round = 1; !stop.stop_requested(); ++round) {
    std::unique_lock lock(mutex_);
    const bool is_behind = changed_.wait_for(lock, stop, interval,
                                             [this] { return folding_ == folding::catching_up; });
    lock.unlock();
    if (unsynced_.exchange(false) || error_ != 0) {
      sync();
      unfolded = true;
    }
    if (is_behind) {
      for (unsigned i = 0; i < checkpoints_to_catch_up && is_catching_up(); ++i) fold();
      lock.lock();
      if (folding_ == folding::catching_up) folding_ = folding::caught_up;
    } else if (round % rounds_per_checkpoint == 0 && std::exchange(unfolded, false)) {
      fold();
    }
  }
}

void log_sync::fold() {
  connection_.checkpoint();
  connection_.sync_file();
}

void log_sync::sync() {
  // SQLite holds no lock on the log itself, so closing this descriptor releases none.
  const int log = ::open(log_.c_str(), O_RDONLY | O_CLOEXEC);
  error_ = log < 0 || ::fdatasync(log) != 0 ? errno : 0;
  if (log >= 0) ::close(log);
}

}  // namespace starling::actors

#include "actors/jobs/store/log_sync_driver.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <mutex>
#include <utility>

namespace starling::actors {

log_sync::log_sync(const std::filesystem::path& file)
    : log_(weakly_canonical(file).string() + "-wal"),
      connection_(file),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

void log_sync::run(const std::stop_token& stop) {
  std::mutex mutex;
  std::condition_variable_any stopped;
  std::unique_lock lock(mutex);
  bool unfolded = false;
  for (unsigned round = 1; !stop.stop_requested(); ++round) {
    stopped.wait_for(lock, stop, interval, [] { return false; });
    if (unsynced_.exchange(false) || error_ != 0) {
      sync();
      unfolded = true;
    }
    if (round % rounds_per_checkpoint == 0 && std::exchange(unfolded, false))
      connection_.checkpoint();
  }
}

void log_sync::sync() {
  // SQLite holds no lock on the log itself, so closing this descriptor releases none.
  const int log = ::open(log_.c_str(), O_RDONLY | O_CLOEXEC);
  error_ = log < 0 || ::fdatasync(log) != 0 ? errno : 0;
  if (log >= 0) ::close(log);
}

}  // namespace starling::actors

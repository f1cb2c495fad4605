#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

namespace starling::deploy {

/// One side of a measured exchange with another process: sends, waits for the answers, and takes
/// the time. What comes is told from any thread.
class exchange {
 public:
  /// What sends a short message, and a long one of `long_bytes`; set before anything is measured.
  std::function<void()> send_short;
  std::function<void()> send_long;

  explicit exchange(std::size_t long_bytes) : long_bytes_(long_bytes) {}

  /// Microseconds, median of `count`; each follows the answer to the one before, on its thread.
  double round_trip(std::size_t count);
  /// At most `ahead_max` long messages are not answered yet. Throws: runtime_error after a minute.
  double bytes_per_second(std::size_t count);
  /// Waits for the first answer. Throws as above.
  void wait_ready();

  void ready();        ///< The other side is there.
  void heard_short();  ///< The answer to a short one.
  void heard_long();   ///< The answer to a long one.
  void fail(std::string why);

 private:
  static constexpr std::size_t ahead_max = 16;

  template <class Done>
  void wait(Done done);

  std::size_t long_bytes_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string broken_;
  bool ready_ = false;
  std::vector<double> trips_;
  std::size_t short_left_ = 0;
  std::size_t answers_ = 0;
  std::chrono::steady_clock::time_point start_;
};

}  // namespace starling::deploy

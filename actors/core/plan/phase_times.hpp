#pragma once

#include <atomic>
#include <cstdint>

#include "messages/types/time.hpp"

namespace starling::actors {

/// Nanoseconds that the members of this process have spent, for the metrics.
struct phase_times {
  using clock_function = messages::time_point (*)();

  clock_function clock = nullptr;  ///< Set before the run. Null: nothing is measured.
  std::atomic<std::int64_t> busy{0};
  std::atomic<std::int64_t> training{0};  ///< A part of `busy`.

  std::atomic<std::int32_t> busy_now{0};      ///< How many members are in a step.
  std::atomic<std::int32_t> training_now{0};  ///< Also those whose work is remote or emulated.

  /// Adds its lifetime to one of the totals.
  class timer {
   public:
    timer(phase_times& times, std::atomic<std::int64_t> phase_times::*total)
        : clock_(times.clock),
          total_(times.*total),
          running_(total == &phase_times::busy ? times.busy_now : times.training_now) {
      if (clock_ == nullptr) return;
      began_ = clock_();
      ++running_;
    }
    timer(const timer&) = delete;
    timer& operator=(const timer&) = delete;
    ~timer() {
      if (clock_ == nullptr) return;
      total_ += (clock_() - began_).count();
      --running_;
    }

   private:
    clock_function clock_;
    std::atomic<std::int64_t>& total_;
    std::atomic<std::int32_t>& running_;
    messages::time_point began_{};
  };
};

}  // namespace starling::actors

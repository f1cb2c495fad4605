#pragma once

#include <sched.h>

namespace starling::actors {

/// The calling thread, and the threads and processes that it starts later, no longer preempt others
/// when they wake up. Their share of the processor stays the same, and a policy that the user has
/// chosen is kept.
inline void schedule_as_batch_work() {
  const sched_param no_priority{};
  if (::sched_getscheduler(0) == SCHED_OTHER) ::sched_setscheduler(0, SCHED_BATCH, &no_priority);
}

}  // namespace starling::actors

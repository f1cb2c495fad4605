#pragma once

#include <atomic>

namespace starling::deploy {

/// From now on the process ends for its owner alone. Ctrl-C, SIGTERM, SIGUSR1, SIGUSR2, a terminal
/// that closes and a limit of CPU time that is reached ask it to; `nohup` still keeps the terminal
/// from it. Whoever stops reading what it writes, or a file that may grow no more, ends one write
/// and nothing else.
///
/// Within a second all signals are one wish, for `timeout` and terminals send two. A later one ends
/// the process at once. SIGUSR1, SIGUSR2 and SIGXCPU are advance warnings, and count as neither.
void heed_end_signals();

/// Before this is called, a signal ends the process with exit status 1: nothing would be lost.
void work_has_begun();

/// From now on a requested stop, which is any of those signals but the limit of CPU time, is to end
/// the process with exit status 0.
void count_stop_as_success();
/// Whether such a stop has been requested.
bool stopped_successfully();

/// As a signal would, after a failure.
void ask_to_end();

/// Whether the process has been asked to end.
const std::atomic<bool>& asked_to_end();

/// Whether the first request to end was SIGTERM, SIGUSR1, SIGUSR2 or SIGXCPU. Schedulers and
/// service managers send those, and start the process again.
bool expects_restart();

/// Writes to whoever is gone, and to a file that is full, fail from now on instead of ending the
/// process. A part of `heed_end_signals`, for those who wait for signals themselves.
void outlive_readers();

/// Whether whoever started the process wants it to stay when its terminal closes, as `nohup` does.
bool outlives_terminal();

}  // namespace starling::deploy

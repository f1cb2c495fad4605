#pragma once

#include <cstddef>

namespace starling::deploy {

/// Opens /dev/null for whichever of stdin, stdout and stderr is closed. Else the next file or
/// socket would take its number, and be written what is meant for people. To be called before all
/// else.
void open_standard_streams();

/// From now on a std::bad_alloc that nothing catches, as on a thread of CAF, ends the process with
/// an explanation and exit status 1.
void explain_uncaught_bad_alloc();

/// Puts the same program in the place of this one, with the same words and under its own name.
/// Returns only where that fails.
void start_again(char** arguments);

/// OpenBLAS starts its threads when it is loaded. Where a ulimit denies one its buffer, it retries
/// for ever, and the process cannot exit. Child processes get the environment as it was.
void restart_without_blas_threads_if_limited(char** arguments);

/// Newer releases of OpenBLAS retry even before `main`. This restarts the process in time, or ends
/// it with a message if not even one buffer fits. It belongs in an executable's `.preinit_array`.
void check_limits_before_blas_loads(int count, char** arguments, char** environment);

/// How many threads are to work where `asked` are asked for; 0: one per usable core. At most as
/// many as may call OpenBLAS at once: with more of them it fails.
std::size_t threads_to_use(std::size_t asked);

}  // namespace starling::deploy

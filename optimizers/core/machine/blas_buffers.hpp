#pragma once

#include <cstddef>

#include "messages/types/result.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::optimizers {

/// OpenBLAS maps 128 MiB of addresses for each concurrent call, and retries for ever where a ulimit
/// denies them. Under such a limit this has it map them now, while failure can still be reported.
///
/// Returns how many of `threads` may call it at once: fewer where their buffers would take more
/// than half of what is left. Errors: not even one buffer fits.
messages::result<std::size_t, memory_shortage> reserve_blas_buffers(
    std::size_t threads, const available_memory& available = measure_memory());

}  // namespace starling::optimizers

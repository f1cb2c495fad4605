#pragma once

#include "actors/jobs/simulation/simulation_options.hpp"

namespace starling::actors {

/// Runs jobs through a dispatcher and its workers on virtual time, in the calling thread, and
/// checks each result. The same options give the same result, with the same trace.
///
/// Errors: throws std::invalid_argument with the sentence of `check_options`, and
///         std::runtime_error if restarts are asked for and no temporary file can be written.
[[nodiscard]] job_simulation_result simulate_jobs(const job_simulation_options& options);

}  // namespace starling::actors

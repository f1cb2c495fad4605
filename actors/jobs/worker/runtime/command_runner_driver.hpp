#pragma once

#include "actors/jobs/worker/shard_executor.hpp"

namespace starling::actors {

/// Runs the `run`, `sweep` or `evaluate` command of a job in a temporary folder with the job's
/// files. It is not sandboxed. The output is a JSON object with the hashes of the files that the
/// command wrote, by name. What it printed is "stdout.txt", without the temporary folder's path.
shard_outcome run_command(const shard_work& work, const executor_hooks& hooks);

}  // namespace starling::actors

#pragma once

#include "deploy/cli/run_command.hpp"
#include "deploy/library/state/unfinished_folder_driver.hpp"

namespace starling::deploy {

/// Claims the folder of `--report`. Without that flag, `starling run` takes the folder below
/// `runs/` in which this swarm file has an unfinished run that no process is running, or else a new
/// one. Null: the run has no folder.
unfinished_folder::claimed claim_folder_of_run(const run_arguments& a,
                                               const swarm_options& options);

}  // namespace starling::deploy

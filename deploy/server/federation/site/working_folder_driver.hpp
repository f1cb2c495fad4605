#pragma once

#include "deploy/server/federation/site/run_task_driver.hpp"

// The folder in which submitted code runs: `out`, or for isolated code `scratch/out`.

namespace starling::deploy::federation {

/// Ends what an earlier attempt has left running, and makes the folder. A script gets a copy of its
/// files there, and if it resumes, what it has written before.
void prepare_working_folder(const run_task& task, const run_files& files);

/// Leaves in `out` what the code has written or changed. Links of isolated code are dropped: they
/// would be followed outside the sandbox.
void keep_written_files(const run_task& task, const run_files& files);

/// The modules that the Python files in `folder` import. A site may name these as missing, because
/// the researcher knows them.
names imports_of_plan(const run_plan& plan, const fs::path& folder);

}  // namespace starling::deploy::federation

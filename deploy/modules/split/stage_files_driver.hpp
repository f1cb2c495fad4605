#pragma once

#include "actors/split/split_inputs.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"

namespace starling::deploy {

/// Keeps each entry as a checkpoint file of `store`, in FOLDER/pipeline-P/round-R-TAG. It reads
/// from `own` and from `resumed`, and changes only `own`. Either may be empty.
std::shared_ptr<actors::stage_store> stage_files(checkpoint_store store, std::filesystem::path own,
                                                 std::filesystem::path resumed);

}  // namespace starling::deploy

#pragma once

#include <memory>

#include "actors/knowledge/log/batch.hpp"

namespace starling::knowledge {

/// The verifier of this process, for any thread. A batch that some replica still holds is neither
/// verified nor decoded again, and all replicas share one copy of it.
std::shared_ptr<batch_verifier> shared_verifier();

}  // namespace starling::knowledge

#pragma once

#include <string>

#include "optimizers/inference/metrics/judgement.hpp"

namespace starling::deploy {

/// The share that is right, each class and what it was taken for; or errors in the target's unit.
std::string to_text(const optimizers::judgement& of);
/// {"target", "examples", "left_out", "accuracy", "held_out"}, the last as in run.json.
std::string to_json(const optimizers::judgement& of);

}  // namespace starling::deploy

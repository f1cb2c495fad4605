#pragma once

#include <string>

#include "actors/core/identity/setting_lines.hpp"
#include "actors/core/plan/plan.hpp"

namespace starling::deploy {

/// The note of a checkpoint that has `plug_ins::fingerprints`.
inline constexpr const char* model_fingerprints_note = "model fingerprints";

/// Why a model with these fingerprints cannot continue from `saved`; empty: it can.
std::string refuse_other_model(const actors::setting_map& own, const actors::checkpoint& saved);

}  // namespace starling::deploy

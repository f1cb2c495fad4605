#pragma once

#include <string>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// Whom the rules kept out, and for how much they counted: "8, 9 (counted 2 % and 3 % of an equal
/// share)". Says it also where adversaries were not kept out, and where honest nodes were. Empty
/// where nobody counted, or there is neither an adversary nor anybody who was kept out.
///
/// A node with few examples counts for little in a weighted mean, and is not kept out.
std::string kept_out(const run_result& result);

}  // namespace starling::deploy

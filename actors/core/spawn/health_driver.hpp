#pragma once

#include <chrono>
#include <string>

namespace starling::actors {

inline constexpr std::chrono::seconds health_time_max{3};

/// Asks the actors that this process cannot work without, and waits up to `limit` for them.
/// Returns which one has failed or is silent, or an empty text. That text has nothing private.
///
/// A run's actors may be silent while one of its nodes computes: they may have no thread.
std::string health_problem(std::chrono::milliseconds limit = health_time_max);

}  // namespace starling::actors

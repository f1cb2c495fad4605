#pragma once

#include "actors/program/part/part.hpp"

namespace starling::programs {

/// Reads lines `PLACE NAME NUMBER…` from a descriptor. Any thread may call the source.
/// It throws std::invalid_argument for a wrong line, and once the input has ended without the
/// event.
event_source events_from_lines(int descriptor, bool waits = false);

}  // namespace starling::programs

#pragma once

#include <cstdint>
#include <string>

namespace starling::actors {

struct plan;

/// To be appended where a round has lacked updates. If the emulated work and transfers of a round
/// outlast a deadline that does not wait for them, it names one that would do; likewise for the
/// timeouts of a vote. Otherwise empty.
[[nodiscard]] std::string deadline_advice(const plan& run, std::uint64_t rounds_closed);

}  // namespace starling::actors

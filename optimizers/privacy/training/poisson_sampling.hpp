#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "messages/security/stream/key_stream.hpp"

namespace starling::optimizers {

/// Overwrites `positions` with a sorted subset of 0 … `rows` − 1, in which each is included
/// independently with probability `rate`, rounded down to a multiple of 2^-64. `rate` is in [0, 1].
///
/// Cost: about one byte of the stream per row.
void sample_poisson(messages::key_stream& stream, std::size_t rows, double rate,
                    std::vector<std::uint32_t>& positions);

}  // namespace starling::optimizers

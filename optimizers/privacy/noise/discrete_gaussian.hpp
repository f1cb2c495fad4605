#pragma once

#include <cstdint>
#include <span>

#include "messages/security/stream/key_stream.hpp"

namespace starling::optimizers {

/// How many samples of standard deviation 400 make one sample of noise.
enum class noise_width : std::uint8_t {
  standard = 2,  ///< x1 + 200 x2
  wide = 3,      ///< x1 + 200 x2 + 40,000 x3, which allows a finer grid
};

/// Returns the standard deviation that the accountant may assume. The true one is higher by one
/// part in 80,000, which pays for the difference between the discrete and continuous Gaussian.
constexpr double nominal_deviation(noise_width width) {
  return width == noise_width::standard ? 80'000 : 16'000'000;
}

/// Fills `out` with independent samples of a discrete Gaussian with mean zero, using integer
/// arithmetic only.
///
/// Cost:  8 bytes of the stream per number; 12 if wide.
/// Paper: Micciancio and Walter, "Gaussian Sampling over the Integers", CRYPTO 2017.
void sample_discrete_gaussian(messages::key_stream& stream, std::span<std::int32_t> out,
                              noise_width width = noise_width::standard);

/// Returns a sample of the table's remainders: what its symbol `escape` stands for.
[[nodiscard]] std::int32_t sample_gaussian_remainder(messages::key_stream& stream);

}  // namespace starling::optimizers

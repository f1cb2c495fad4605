#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "messages/security/keys.hpp"
#include "messages/security/stream/key_stream.hpp"

// Secure aggregation for `sum`. Every site is needed, so no secret is shared for dropouts.
//
// A number is an integer modulo 2^256 with 128 fractional bits, in 32 bytes, little endian. The sum
// of such integers is exact, and is rounded to float64 once.
//
// Paper: Bonawitz et al., "Practical Secure Aggregation for Privacy-Preserving Machine Learning",
//        CCS 2017, section 4.0.1 (masking with one-time pads).

namespace starling::programs {

inline constexpr std::size_t masked_number_bytes = 32;
inline constexpr std::size_t masked_sites_min = 3;
inline constexpr std::size_t masked_sites_max = 256;
/// The magnitude of a summand is below this, so that the sum of all sites cannot wrap.
inline constexpr double masked_magnitude_limit = 0x1p118;

using run_digest = messages::octets<struct program_run_digest_tag, 32>;

/// A site's key for one run, signed by its host.
struct signed_mask_key {
  run_digest run;
  std::uint32_t site = 0;
  messages::agreement_key key;
  messages::verification_key signer;
  messages::signature signature;

  static constexpr auto name = "signed_mask_key";
  static constexpr auto fields(auto& self) {
    return std::tie(self.run, self.site, self.key, self.signer, self.signature);
  }
};

/// One site's masks in one run. It is never saved.
class site_masks {
 public:
  /// `seed` must be fresh and secret.
  site_masks(const run_digest& run, std::uint32_t site, const messages::agreement_seed& seed,
             const messages::identity& signer);

  [[nodiscard]] const signed_mask_key& own_key() const { return own_key_; }

  /// Agrees on a secret with every other site. `signers` has the peer id of each site's host.
  /// Returns false unless `keys` holds, in order, a key of this run that each of them has signed.
  [[nodiscard]] bool agree(std::span<const signed_mask_key> keys,
                           std::span<const messages::peer_id> signers);

  /// Returns the masked numbers. `label` names the sum: all sites use the same, and each only once.
  /// None if a number is not finite or not below `masked_magnitude_limit`.
  [[nodiscard]] std::optional<std::vector<std::uint8_t>> mask(
      std::span<const std::byte> label, std::span<const double> numbers) const;

 private:
  messages::agreement_pair pair_;
  signed_mask_key own_key_;
  std::vector<messages::shared_secret> secrets_;  ///< By site; its own is unused.
};

/// Adds masked numbers to `total`, which has the same size.
void add_masked(std::span<const std::uint8_t> numbers, std::span<std::uint8_t> total);

/// Returns the numbers of a total in which all masks have cancelled, each rounded to nearest.
[[nodiscard]] std::vector<double> unmasked_numbers(std::span<const std::uint8_t> total);

/// Adds independent Gaussian noise to each finite number. Number and noise lie on one grid, because
/// the low bits of floating-point noise would reveal the number.
void add_sum_noise(double standard_deviation, messages::key_stream& entropy,
                   std::span<double> numbers);

}  // namespace starling::programs

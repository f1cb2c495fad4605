#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "messages/security/hkdf.hpp"

// Shamir's secret sharing ("How to Share a Secret", CACM 1979) over the integers modulo the order
// of the Ed25519 group, in libsodium's constant-time arithmetic.

namespace starling::aggregation {

/// A secret or a share: a number modulo the group order, little endian.
using shamir_scalar = messages::secret<struct shamir_scalar_tag, 32>;

/// A random polynomial whose value at 0 is the secret, and at i + 1 the share of holder i.
class shamir_polynomial {
 public:
  /// Derives all coefficients, the secret included, from `seed`. Any `threshold` shares determine
  /// the secret, and fewer reveal nothing about it. `threshold` is at least 1.
  shamir_polynomial(const messages::key_material& seed, std::size_t threshold);

  [[nodiscard]] const shamir_scalar& secret() const { return coefficients_.front(); }
  [[nodiscard]] shamir_scalar share(std::uint32_t holder) const;

 private:
  std::vector<shamir_scalar> coefficients_;  ///< The constant term first.
};

/// Recovers secrets from the shares of one set of holders.
///
/// Cost: O(t²) once, then O(t) for each secret.
class shamir_interpolation {
 public:
  /// `holders` are distinct.
  explicit shamir_interpolation(std::span<const std::uint32_t> holders);

  /// `shares` has one for each holder, in their order. False shares give a false secret.
  [[nodiscard]] shamir_scalar secret(std::span<const shamir_scalar> shares) const;

 private:
  std::vector<shamir_scalar> weights_;  ///< The Lagrange basis at 0.
};

}  // namespace starling::aggregation

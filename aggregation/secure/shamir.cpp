#include "aggregation/secure/shamir.hpp"

#include <sodium/crypto_core_ed25519.h>

namespace starling::aggregation {

namespace {

using messages::sodium_bytes;
using messages::sodium_output;

shamir_scalar scalar_of(std::uint64_t number) {
  shamir_scalar out;
  for (std::size_t i = 0; i < 8; ++i) out.mutate()[i] = static_cast<std::byte>(number >> (8 * i));
  return out;
}

shamir_scalar scalar_point(std::uint32_t holder) {
  return scalar_of(std::uint64_t{holder} + 1);
}

template <auto Operation>
shamir_scalar scalar_operation(const shamir_scalar& a, const shamir_scalar& b) {
  shamir_scalar out;
  Operation(sodium_output(out.mutate()), sodium_bytes(a.bytes()), sodium_bytes(b.bytes()));
  return out;
}

constexpr auto scalar_sum = scalar_operation<crypto_core_ed25519_scalar_add>;
constexpr auto scalar_difference = scalar_operation<crypto_core_ed25519_scalar_sub>;
constexpr auto scalar_product = scalar_operation<crypto_core_ed25519_scalar_mul>;

}  // namespace

shamir_polynomial::shamir_polynomial(const messages::key_material& seed, std::size_t threshold)
    : coefficients_(threshold) {
  for (std::size_t i = 0; i < threshold; ++i) {
    // Reducing 512 bits leaves no measurable bias.
    messages::secret<struct wide_scalar_tag, 64> wide;
    const auto position = scalar_of(i);
    static_cast<void>(messages::hkdf_expand(seed, position.bytes().first(8), wide.mutate()));
    crypto_core_ed25519_scalar_reduce(sodium_output(coefficients_[i].mutate()),
                                      sodium_bytes(wide.bytes()));
  }
}

shamir_scalar shamir_polynomial::share(std::uint32_t holder) const {
  const auto x = scalar_point(holder);
  shamir_scalar value;
  for (auto at = coefficients_.rbegin(); at != coefficients_.rend(); ++at) {
    value = scalar_sum(scalar_product(value, x), *at);
  }
  return value;
}

shamir_interpolation::shamir_interpolation(std::span<const std::uint32_t> holders) {
  for (const std::uint32_t holder : holders) {
    auto numerator = scalar_of(1);
    auto denominator = scalar_of(1);
    for (const std::uint32_t other : holders) {
      if (other == holder) continue;
      const auto x = scalar_point(other);
      numerator = scalar_product(numerator, x);
      denominator = scalar_product(denominator, scalar_difference(x, scalar_point(holder)));
    }
    shamir_scalar inverse;  // exists, because no factor of the denominator is zero
    static_cast<void>(crypto_core_ed25519_scalar_invert(sodium_output(inverse.mutate()),
                                                        sodium_bytes(denominator.bytes())));
    weights_.push_back(scalar_product(numerator, inverse));
  }
}

shamir_scalar shamir_interpolation::secret(std::span<const shamir_scalar> shares) const {
  shamir_scalar value;
  for (std::size_t i = 0; i < weights_.size() && i < shares.size(); ++i) {
    value = scalar_sum(value, scalar_product(weights_[i], shares[i]));
  }
  return value;
}

}  // namespace starling::aggregation

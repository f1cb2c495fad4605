#include "actors/program/wire/masked_sums.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstring>

#include "messages/security/hkdf.hpp"
#include "messages/security/signed_statement.hpp"
#include "optimizers/privacy/noise/discrete_gaussian.hpp"

namespace starling::programs {

namespace {

constexpr std::string_view mask_key_tag = "starling/program-mask-key/1";
constexpr int masked_fraction_bits = 128;

using ring_number = std::array<std::uint64_t, 4>;  // least significant first
static_assert(sizeof(ring_number) == masked_number_bytes &&
              std::endian::native == std::endian::little);

ring_number ring_sum(const ring_number& a, const ring_number& b) {
  ring_number sum{};
  std::uint64_t carry = 0;
  for (std::size_t i = 0; i < sum.size(); ++i) {
    const std::uint64_t low = a[i] + b[i];
    sum[i] = low + carry;
    carry = static_cast<std::uint64_t>(low < a[i]) | static_cast<std::uint64_t>(sum[i] < low);
  }
  return sum;
}

ring_number ring_negated(ring_number x) {
  for (auto& word : x) word = ~word;
  return ring_sum(x, {1, 0, 0, 0});
}

/// Truncates below 2^-128. Every step is exact.
ring_number to_ring(double x) {
  ring_number words{};
  double rest = std::ldexp(std::abs(x), masked_fraction_bits);
  for (int i = 3; i >= 0; --i) {
    const double word = std::floor(std::ldexp(rest, -64 * i));
    words[static_cast<std::size_t>(i)] = static_cast<std::uint64_t>(word);
    rest -= std::ldexp(word, 64 * i);
  }
  return x < 0 ? ring_negated(words) : words;
}

double from_ring(ring_number x) {
  const bool negative = (x[3] >> 63U) != 0;
  if (negative) x = ring_negated(x);
  if (x == ring_number{}) return 0;
  int exponent = 192 - masked_fraction_bits;
  for (; x[3] == 0; exponent -= 64) x = {0, x[0], x[1], x[2]};
  const int shift = std::countl_zero(x[3]);
  std::uint64_t top = shift == 0 ? x[3] : (x[3] << shift) | (x[2] >> (64 - shift));
  // A sticky bit stands for the rest, so that the conversion rounds correctly.
  if (((x[2] << shift) | x[1] | x[0]) != 0) top |= 1U;
  const double magnitude = std::ldexp(static_cast<double>(top), exponent - shift);
  return negative ? -magnitude : magnitude;
}

ring_number ring_number_at(std::span<const std::uint8_t> bytes, std::size_t offset) {
  ring_number x{};
  std::memcpy(x.data(), bytes.data() + offset, sizeof x);
  return x;
}

}  // namespace

site_masks::site_masks(const run_digest& run, std::uint32_t site,
                       const messages::agreement_seed& seed, const messages::identity& signer)
    : pair_(seed), own_key_{run, site, pair_.public_key(), signer.signing().public_key(), {}} {
  messages::sign(mask_key_tag, own_key_, signer);
}

bool site_masks::agree(std::span<const signed_mask_key> keys,
                       std::span<const messages::peer_id> signers) {
  if (keys.size() != signers.size() || keys.size() <= own_key_.site) return false;
  if (keys[own_key_.site].key != own_key_.key) return false;
  std::vector<messages::shared_secret> secrets;
  for (std::size_t site = 0; site < keys.size(); ++site) {
    const auto& one = keys[site];
    auto secret = pair_.agree(one.key);
    if (!secret || one.run != own_key_.run || one.site != site ||
        messages::peer_id_of(one.signer) != signers[site] ||
        !messages::is_signed(mask_key_tag, one, one.signer)) {
      return false;
    }
    secrets.push_back(*std::move(secret));
  }
  secrets_ = std::move(secrets);
  return true;
}

std::optional<std::vector<std::uint8_t>> site_masks::mask(std::span<const std::byte> label,
                                                          std::span<const double> numbers) const {
  if (secrets_.empty()) return std::nullopt;
  std::vector<ring_number> words;
  words.reserve(numbers.size());
  for (const double x : numbers) {
    if (!(std::abs(x) < masked_magnitude_limit)) return std::nullopt;
    words.push_back(to_ring(x));
  }
  std::vector<ring_number> pad(words.size());
  for (std::size_t other = 0; other < secrets_.size(); ++other) {
    if (other == own_key_.site) continue;
    const auto pairwise = messages::hkdf_extract(own_key_.run.bytes(), secrets_[other].bytes());
    const messages::stream_key key(messages::hkdf_expand(pairwise, label).bytes());
    messages::key_stream(key).fill(std::as_writable_bytes(std::span(pad)));
    for (std::size_t i = 0; i < words.size(); ++i) {
      words[i] = ring_sum(words[i], other < own_key_.site ? ring_negated(pad[i]) : pad[i]);
    }
  }
  const auto* first = reinterpret_cast<const std::uint8_t*>(words.data());
  return std::vector<std::uint8_t>(first, first + words.size() * masked_number_bytes);
}

void add_masked(std::span<const std::uint8_t> numbers, std::span<std::uint8_t> total) {
  for (std::size_t at = 0; at + masked_number_bytes <= total.size(); at += masked_number_bytes) {
    const auto sum = ring_sum(ring_number_at(numbers, at), ring_number_at(total, at));
    std::memcpy(total.data() + at, sum.data(), sizeof sum);
  }
}

std::vector<double> unmasked_numbers(std::span<const std::uint8_t> total) {
  std::vector<double> numbers(total.size() / masked_number_bytes);
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    numbers[i] = from_ring(ring_number_at(total, i * masked_number_bytes));
  }
  return numbers;
}

void add_sum_noise(double standard_deviation, messages::key_stream& entropy,
                   std::span<double> numbers) {
  constexpr auto width = optimizers::noise_width::wide;
  const double spacing = standard_deviation / optimizers::nominal_deviation(width);
  std::vector<std::int32_t> steps(numbers.size());
  optimizers::sample_discrete_gaussian(entropy, steps, width);
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    numbers[i] = (std::round(numbers[i] / spacing) + steps[i]) * spacing;
  }
}

}  // namespace starling::programs

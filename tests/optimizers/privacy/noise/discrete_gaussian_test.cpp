#include "optimizers/privacy/noise/discrete_gaussian.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <numbers>
#include <vector>

#include <doctest/doctest.h>

#include "optimizers/privacy/noise/gaussian_table.hpp"

using namespace starling;
using namespace starling::optimizers;

// Every tolerance is five standard errors of its statistic.

namespace {

std::vector<std::int32_t> samples_of(std::size_t count, noise_width width, std::uint64_t nonce) {
  messages::key_stream stream(messages::stream_key{}, nonce);
  std::vector<std::int32_t> samples(count);
  sample_discrete_gaussian(stream, samples, width);
  return samples;
}

/// Pearson's test that all bins are equally likely.
void check_uniform(const std::vector<double>& bins, double samples) {
  const auto count = static_cast<double>(bins.size());
  double statistic = 0;
  for (const double bin : bins) statistic += std::pow(bin - samples / count, 2) / (samples / count);
  CHECK(std::abs(statistic - (count - 1)) < 5 * std::sqrt(2 * (count - 1)));
}

}  // namespace

TEST_CASE("discrete Gaussian noise has the stated variance and a normal shape") {
  constexpr double n = 2'000'000;
  for (const auto width : {noise_width::standard, noise_width::wide}) {
    double sum = 0;
    double square = 0;
    double fourth = 0;
    double lagged = 0;
    double previous = 0;
    std::vector<double> quantiles(500);
    for (const std::int32_t sample : samples_of(static_cast<std::size_t>(n), width, 1)) {
      const double z = sample / nominal_deviation(width);
      sum += z;
      square += z * z;
      fourth += z * z * z * z;
      lagged += z * previous;
      previous = z;
      quantiles.at(static_cast<std::size_t>(250 * std::erfc(z / std::numbers::sqrt2))) += 1;
    }
    CHECK(std::abs(sum / n) < 5 / std::sqrt(n));
    CHECK(std::abs(square / n - 1) < 5 * std::sqrt(2 / n));
    CHECK(std::abs(fourth / n - 3) < 5 * std::sqrt(96 / n));
    CHECK(std::abs(lagged / n) < 5 / std::sqrt(n));
    check_uniform(quantiles, n);
  }
}

TEST_CASE("discrete Gaussian noise shows no trace of its terms in its low digits") {
  for (const auto width : {noise_width::standard, noise_width::wide}) {
    const auto samples = samples_of(400'000, width, 2);
    for (const std::int32_t modulus : {200, 256, 40'000}) {
      std::vector<double> residues(static_cast<std::size_t>(modulus));
      for (const std::int32_t x : samples) {
        residues[static_cast<std::size_t>((x % modulus + modulus) % modulus)] += 1;
      }
      check_uniform(residues, 400'000);
    }
  }
}

TEST_CASE("the escape symbol is resolved by the table's remainders") {
  const auto& remainders = shared_gaussian_table().remainders;
  messages::key_stream stream(messages::stream_key{}, 3);
  constexpr double n = 50'000;
  std::vector<std::int32_t> samples(static_cast<std::size_t>(n));
  for (auto& sample : samples) sample = sample_gaussian_remainder(stream);
  for (const std::int32_t magnitude : {100, 1000, 2000, 2300, 2500}) {
    const auto& sum = remainders[static_cast<std::size_t>(magnitude)];
    const double p = (1 - (sum[0] + sum[1] * 0x1p-32) / 2374) / 2;
    for (const std::int32_t sign : {1, -1}) {
      const auto beyond = std::count_if(samples.begin(), samples.end(),
                                        [&](std::int32_t x) { return sign * x > magnitude; });
      CHECK(std::abs(static_cast<double>(beyond) - n * p) < 5 * std::sqrt(n * p * (1 - p)));
    }
  }
}

TEST_CASE("a word that selects the escape symbol continues with a remainder") {
  const auto& table = shared_gaussian_table();
  // The first nonce whose first 2,048 words have an escape; about one in 900 does.
  std::vector<std::uint32_t> words(2048);
  const auto is_escape = [&](std::uint32_t w) {
    return table.symbol_of(w) == gaussian_table::escape;
  };
  for (std::uint64_t nonce = 0;; ++nonce) {
    REQUIRE(nonce < 20'000);
    messages::key_stream stream(messages::stream_key{}, nonce);
    stream.fill(words);
    if (std::none_of(words.begin(), words.end(), is_escape)) continue;
    std::vector<std::int32_t> expected(words.size() / 2);
    for (std::size_t i = 0; i < words.size(); ++i) {
      const auto direct = static_cast<std::int32_t>(table.symbol_of(words[i])) - 4096;
      expected[i / 2] = 200 * expected[i / 2] +
                        (is_escape(words[i]) ? sample_gaussian_remainder(stream) : direct);
    }
    CHECK(samples_of(expected.size(), noise_width::standard, nonce) == expected);
    return;
  }
}

#include "optimizers/vectors/vector_code.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>

#include "messages/types/random.hpp"
#include "optimizers/vectors/code_products.hpp"

namespace starling::optimizers {

namespace {

constexpr std::size_t rotation_rounds = 3;
/// The fixed-point 1. With at most 16,384 numbers, no product of a query overflows 32 bits.
constexpr float code_unit = 16'384;

std::size_t padded_size(std::size_t size, std::size_t block) {
  return (size + block - 1) / block * block;
}

/// Orthonormal and in place; the size is a power of two. Every pass has the same access pattern,
/// which compilers vectorise.
void walsh_hadamard(std::span<float> numbers, std::vector<float>& scratch) {
  const std::size_t half = numbers.size() / 2;
  float* from = numbers.data();
  float* to = scratch.data();
  for (std::size_t done = 1; done <= half; done *= 2) {
    for (std::size_t i = 0; i < half; ++i) {
      const float a = from[i];
      const float b = from[i + half];
      to[2 * i] = a + b;
      to[2 * i + 1] = a - b;
    }
    std::swap(from, to);
  }
  const float scale = 1 / std::sqrt(static_cast<float>(numbers.size()));
  for (std::size_t i = 0; i < numbers.size(); ++i) numbers[i] = from[i] * scale;
}

std::int16_t to_fixed_point(float number) {
  return static_cast<std::int16_t>(
      static_cast<int>(number * code_unit + std::copysign(0.5F, number)));
}

/// The distance between grid points. Eight bits cover the largest number. Four bits use the step
/// with the smallest squared error for normal numbers (Max, "Quantizing for minimum distortion").
float grid_step(std::span<const float> rotated, unsigned bits) {
  if (bits < 8) return 0.3352F / std::sqrt(static_cast<float>(rotated.size()));
  float largest = 0;
  for (const float number : rotated) largest = std::max(largest, std::abs(number));
  return largest / 127.5F;
}

}  // namespace

random_rotation::random_rotation(std::size_t dimension, std::uint64_t seed)
    : sources_(rotation_rounds * dimension), signs_(sources_.size()) {
  messages::random_source random(messages::substream(seed, "rotation"));
  for (std::size_t round = 0; round < rotation_rounds; ++round) {
    const auto order = std::span(sources_).subspan(round * dimension, dimension);
    std::iota(order.begin(), order.end(), std::uint16_t{0});
    random.shuffle(order);
  }
  for (float& sign : signs_) sign = random.below(2) == 0 ? 1.0F : -1.0F;
}

std::vector<float> random_rotation::operator()(std::span<const float> vector) const {
  const std::size_t size = vector.size();
  const std::size_t block = std::bit_floor(size);
  std::vector<float> rotated(vector.begin(), vector.end());
  std::vector<float> scratch(size);
  for (std::size_t first = 0; first < sources_.size(); first += size) {
    for (std::size_t i = 0; i < size; ++i) {
      scratch[i] = signs_[first + i] * rotated[sources_[first + i]];
    }
    rotated.swap(scratch);
    walsh_hadamard(std::span(rotated).first(block), scratch);
    if (block == size) continue;
    // Without new signs, the second transform could undo much of the first.
    for (std::size_t i = 0; i < size; ++i) rotated[i] *= signs_[first + i];
    walsh_hadamard(std::span(rotated).last(block), scratch);
  }
  return rotated;
}

code_query::code_query(std::span<const float> rotated)
    : numbers(padded_size(rotated.size(), 8 * code_block)) {
  std::ranges::transform(rotated, numbers.begin(), to_fixed_point);
  sum = std::accumulate(numbers.begin(), numbers.end(), 0);
  if (rotated.size() < 2 * code_head) return;
  head_sum = std::accumulate(numbers.data(), numbers.data() + code_head, 0);
  head_squares = float_product(rotated.data(), rotated.data(), code_head);
  head_fraction = static_cast<float>(code_head) / static_cast<float>(rotated.size());
}

vector_code::vector_code(std::span<const float> rotated, unsigned bits,
                         std::pmr::memory_resource* memory)
    : words_(bits == 16 ? padded_size(rotated.size(), code_block)
                        : padded_size((rotated.size() * bits + 7) / 8, code_block) / 2,
             memory),
      bits_(bits) {
  if (bits == 16) {
    std::ranges::transform(rotated, words_.begin(), to_fixed_point);
  } else {
    const auto levels = static_cast<float>(1U << bits);
    const float per_step = 1 / grid_step(rotated, bits);
    auto* const out = reinterpret_cast<std::uint8_t*>(words_.data());
    const std::size_t size = bytes();
    for (std::size_t first = 0, shift = 0; first < rotated.size(); first += size, shift += bits) {
      const auto field = rotated.subspan(first, std::min(size, rotated.size() - first));
      for (std::size_t j = 0; j < field.size(); ++j) {
        const float level = std::clamp(field[j] * per_step + levels / 2, 0.0F, levels - 1);
        out[j] |= static_cast<std::uint8_t>(static_cast<int>(level) << shift);
      }
    }
  }
  head_squares_ =
      float_product(rotated.data(), rotated.data(), std::min(code_head, rotated.size()));
  factor_ = 1 / float_product(grid_points(rotated.size()).data(), rotated.data(), rotated.size());
}

std::vector<float> vector_code::grid_points(std::size_t dimension) const {
  std::vector<float> points(dimension);
  if (bits_ == 16) {
    std::copy_n(words_.begin(), dimension, points.begin());
    return points;
  }
  const int top = (1 << bits_) - 1;
  const std::uint8_t* const in = packed();
  for (std::size_t first = 0, shift = 0; first < dimension; first += bytes(), shift += bits_) {
    const std::size_t count = std::min(bytes(), dimension - first);
    for (std::size_t j = 0; j < count; ++j) {
      points[first + j] = static_cast<float>(2 * ((in[j] >> shift) & top) - top);
    }
  }
  return points;
}

float vector_code::cosine(const code_query& query) const {
  const float scale = factor_ * (1 / code_unit);
  if (bits_ == 16) {
    return scale *
           static_cast<float>(word_product(query.numbers.data(), words_.data(), words_.size()));
  }
  const std::int64_t product = packed_product(query.numbers.data(), packed(), bytes(), bits_);
  const std::int64_t top = (1 << bits_) - 1;
  return scale * static_cast<float>(2 * product - top * query.sum);
}

bool vector_code::may_exceed(const code_query& query, float bound) const {
  if (bits_ != 8 || query.head_fraction == 0) return true;
  const std::int64_t product = packed_product(query.numbers.data(), packed(), code_head, 8);
  const auto centred = static_cast<float>(2 * product - std::int64_t{255} * query.head_sum);
  const float squared_distance =
      query.head_squares + head_squares_ - 2 * factor_ / code_unit * centred;
  // After the rotation, the head has its fraction of a squared distance to within 6 to 9 %. The
  // factor is about two such standard deviations, and the constant covers quantisation.
  return squared_distance < query.head_fraction * (1.15F * 2 * (1 - bound) + 0.01F);
}

std::vector<float> vector_code::decode(std::size_t dimension) const {
  auto points = grid_points(dimension);
  const float scale = 1 / std::sqrt(float_product(points.data(), points.data(), dimension));
  for (float& point : points) point *= scale;
  return points;
}

}  // namespace starling::optimizers

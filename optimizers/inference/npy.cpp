#include "optimizers/inference/npy.hpp"

#include <bit>
#include <cstdint>

namespace starling::optimizers {

namespace {

/// What NumPy aligns the numbers to.
constexpr std::size_t alignment = 64;
constexpr std::size_t prefix_bytes = 10;

template <class Bits>
void append(std::string& to, Bits bits) {
  for (std::size_t i = 0; i < sizeof bits; ++i) {
    to += static_cast<char>(static_cast<std::uint64_t>(bits) >> (8 * i) & 0xffU);
  }
}

std::string header_of(std::span<const std::size_t> shape, std::size_t value_bytes) {
  std::string text =
      "{'descr': '<f" + std::to_string(value_bytes) + "', 'fortran_order': False, 'shape': (";
  for (const std::size_t size : shape) text += std::to_string(size) + ", ";
  if (shape.size() > 1) text.resize(text.size() - 2);
  if (shape.size() == 1) text.resize(text.size() - 1);  // (3,) is a tuple, (3) is a number
  text += "), }";
  while ((prefix_bytes + text.size() + 1) % alignment != 0) text += ' ';
  return text + '\n';
}

std::string opening(std::span<const std::size_t> shape, std::size_t value_bytes) {
  const std::string header = header_of(shape, value_bytes);
  std::string bytes = "\x93NUMPY";
  append(bytes, std::uint16_t{1});
  append(bytes, static_cast<std::uint16_t>(header.size()));
  return bytes + header;
}

}  // namespace

std::string to_npy(std::span<const std::size_t> shape, std::span<const float> values,
                   std::size_t value_bytes) {
  std::string bytes = opening(shape, value_bytes);
  bytes.reserve(bytes.size() + values.size() * value_bytes);
  for (const float value : values) {
    if (value_bytes == sizeof(double)) {
      append(bytes, std::bit_cast<std::uint64_t>(static_cast<double>(value)));
    } else {
      append(bytes, std::bit_cast<std::uint32_t>(value));
    }
  }
  return bytes;
}

std::string to_npy(const messages::tensor& model) {
  static_assert(std::endian::native == std::endian::little);
  const std::size_t size = model.size();
  const bool wide = model.precision() == messages::precision::float64;
  const auto values = model.bytes();
  return opening(std::span(&size, 1), wide ? sizeof(double) : sizeof(float))
      .append(reinterpret_cast<const char*>(values.data()), values.size());
}

}  // namespace starling::optimizers

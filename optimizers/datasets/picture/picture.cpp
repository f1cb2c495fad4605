#include "optimizers/datasets/picture/picture.hpp"

#include <algorithm>
#include <array>

#include "optimizers/registry.hpp"

namespace starling::optimizers {
namespace {

/// What a pixel of the source is of a pixel of the result, along one side.
struct covering {
  std::size_t from;
  std::size_t to;
  double share;
};

/// Both sides are as long as `length` × `side`, so that pixels begin and end at whole numbers.
std::vector<covering> overlaps(std::size_t length, std::size_t side) {
  std::vector<covering> out;
  std::size_t at = 0;
  while (at < length * side) {
    const std::size_t from = at / side;
    const std::size_t to = at / length;
    const std::size_t end = std::min((from + 1) * side, (to + 1) * length);
    out.push_back({from, to, static_cast<double>(end - at) / static_cast<double>(length)});
    at = end;
  }
  return out;
}

/// Of red, green and blue (ITU-R BT.601); of grey it is grey, to the bit.
float brightness(const double* rgb) {
  return static_cast<float>((299 * rgb[0] + 587 * rgb[1] + 114 * rgb[2]) / 1000);
}

}  // namespace

bool is_picture(std::span<const unsigned char> file) {
  constexpr std::array<unsigned char, 8> png{0x89, 'P', 'N', 'G', '\r', '\n', 0x1A, '\n'};
  constexpr std::array<unsigned char, 3> jpeg{0xFF, 0xD8, 0xFF};
  const auto begins_with = [file](std::span<const unsigned char> sign) {
    return file.size() >= sign.size() && std::ranges::equal(file.first(sign.size()), sign);
  };
  return begins_with(png) || begins_with(jpeg);
}

std::vector<float> area_mean(const picture& from, std::size_t side, bool colour) {
  const auto across = overlaps(from.width, side);
  std::vector<double> row(side * 3);
  std::vector<double> sums(side * side * 3);
  std::size_t summed = from.height;  // No row yet.
  for (const covering& down : overlaps(from.height, side)) {
    if (down.from != summed) {
      std::ranges::fill(row, 0);
      const unsigned char* pixels = from.pixels.data() + down.from * from.width * 3;
      for (const covering& o : across) {
        for (std::size_t c = 0; c < 3; ++c) row[o.to * 3 + c] += o.share * pixels[o.from * 3 + c];
      }
      summed = down.from;
    }
    double* into = sums.data() + down.to * row.size();
    for (std::size_t i = 0; i < row.size(); ++i) into[i] += down.share * row[i];
  }
  if (colour) return {sums.begin(), sums.end()};
  std::vector<float> out(side * side);
  for (std::size_t i = 0; i < out.size(); ++i) out[i] = brightness(&sums[3 * i]);
  return out;
}

bool reads_pictures() {
  return static_cast<bool>(modules().decode_picture);
}

messages::result<picture, std::string> unpack_picture(std::span<const unsigned char> file) {
  if (!reads_pictures()) return messages::failure{modules().decode_picture.why_missing()};
  return modules().decode_picture(file);
}

}  // namespace starling::optimizers

#include "aggregation/kernels/cosines.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "aggregation/kernels/squared_distances.hpp"

namespace starling::aggregation::kernels {

namespace {

const in_order alone;  // a span is one thread's
constexpr std::size_t strip_columns = 4096;
constexpr std::size_t spans_max = 16;  // of strips; summed apart, however many threads there are …
constexpr std::size_t parts_max = std::size_t{1} << 21U;  // … and no more numbers than these

/// The vectors at length 1, a strip of columns at a time. Each thread has its own.
class unit_strips {
 public:
  unit_strips(const rows& vectors, std::span<const float> origin,
              std::span<const double> squared_lengths)
      : reader_(vectors),
        origin_(origin),
        strip_(vectors.count() * strip_columns),
        columns_(vectors.size),
        scales_(unit_scales(squared_lengths.first(vectors.count()))) {
    for (std::size_t i = 0; i < vectors.count(); ++i) {
      units_.stored.push_back(strip_.data() + i * strip_columns);
    }
  }

  const rows& load(std::size_t begin) {
    units_.size = std::min(strip_columns, columns_ - begin);
    reader_.load(begin, units_.size, strip_.data(), strip_columns);
    for (std::size_t i = 0; i < scales_.size(); ++i) {
      float* row = strip_.data() + i * strip_columns;
      for (std::size_t k = 0; k < units_.size; ++k) {
        const double from = origin_.empty() ? 0.0 : static_cast<double>(origin_[begin + k]);
        row[k] = static_cast<float>((static_cast<double>(row[k]) - from) * scales_[i]);
      }
    }
    return units_;
  }

 private:
  column_reader reader_;
  std::span<const float> origin_;
  std::vector<float> strip_;
  std::size_t columns_;
  std::vector<double> scales_;
  rows units_;
};

std::size_t strips_of(const rows& vectors) {
  return (vectors.size + strip_columns - 1) / strip_columns;
}

std::size_t spans_of(const rows& vectors, std::size_t numbers) {
  return std::min(std::clamp<std::size_t>(parts_max / numbers, 1, spans_max), strips_of(vectors));
}

/// The sum over all strips of the numbers that `measure` finds in one.
template <class Measure>
std::vector<double> summed(const rows& vectors, std::span<const float> origin,
                           std::span<const double> squared_lengths, const workers& threads,
                           std::size_t numbers, const Measure& measure) {
  const std::size_t strips = strips_of(vectors);
  const std::size_t spans = spans_of(vectors, numbers);
  std::vector<double> parts(spans * numbers);
  threads.each(spans, [&](std::size_t span) {
    unit_strips units(vectors, origin, squared_lengths);
    for (std::size_t s = span * strips / spans; s < (span + 1) * strips / spans; ++s) {
      const std::vector<double> found = measure(units.load(s * strip_columns));
      for (std::size_t k = 0; k < numbers; ++k) parts[span * numbers + k] += found[k];
    }
  });
  std::vector<double> all(numbers);
  for (std::size_t k = 0; k < parts.size(); ++k) all[k % numbers] += parts[k];
  return all;
}

/// |a - b|² = 2 - 2 cos between vectors of length 1.
double cosine(double squared_distance, double a, double b) {
  return a > 0 && b > 0 ? std::clamp(1 - squared_distance / 2, -1.0, 1.0) : 0.0;
}

}  // namespace

std::vector<double> cosines(const rows& vectors, std::span<const float> origin,
                            std::span<const double> squared_lengths, const workers& threads) {
  const std::size_t m = vectors.count();
  auto all = summed(vectors, origin, squared_lengths, threads, m * m,
                    [](const rows& units) { return squared_distances(units, alone); });
  return to_cosines(std::move(all), squared_lengths);
}

std::vector<double> cosines_with(std::size_t reference, const rows& vectors,
                                 std::span<const float> origin,
                                 std::span<const double> squared_lengths, const workers& threads) {
  auto all = summed(vectors, origin, squared_lengths, threads, vectors.count(),
                    [reference](const rows& units) {
                      const std::span<const float> point(units.stored[reference], units.size);
                      return squared_distances_to(units, point, alone);
                    });
  return to_cosines_with(reference, std::move(all), squared_lengths);
}

std::vector<double> unit_scales(std::span<const double> squared_lengths) {
  std::vector<double> scales;
  for (const double square : squared_lengths) {
    const double length = std::sqrt(square);
    scales.push_back(length > 0 ? 1 / length : 0.0);
  }
  return scales;
}

sum_order order_of_cosines(const rows& vectors) {
  static_assert(strip_columns <= chunk_columns, "the blocks of a strip are summed as one part");
  const std::size_t blocks = (vectors.size + distance_block_columns - 1) / distance_block_columns;
  const std::size_t spans = spans_of(vectors, vectors.count() * vectors.count());
  return {runs_of(distance_block_columns, vectors.size),
          runs_of(strip_columns / distance_block_columns, blocks),
          equal_parts(spans, strips_of(vectors)),
          {0, spans}};
}

sum_order order_of_cosines_with(const rows& vectors) {
  const std::size_t spans = spans_of(vectors, vectors.count());
  return {runs_of(strip_columns, vectors.size), equal_parts(spans, strips_of(vectors)), {0, spans}};
}

std::vector<double> to_cosines(std::vector<double> distances,
                               std::span<const double> squared_lengths) {
  const std::size_t m = squared_lengths.size();
  for (std::size_t i = 0; i < m; ++i) {
    for (std::size_t j = 0; j < m; ++j) {
      distances[i * m + j] = cosine(distances[i * m + j], squared_lengths[i], squared_lengths[j]);
    }
  }
  return distances;
}

std::vector<double> to_cosines_with(std::size_t reference, std::vector<double> distances,
                                    std::span<const double> squared_lengths) {
  for (std::size_t i = 0; i < distances.size(); ++i) {
    distances[i] = cosine(distances[i], squared_lengths[i], squared_lengths[reference]);
  }
  return distances;
}

}  // namespace starling::aggregation::kernels

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "messages/types/tensor.hpp"

namespace starling::messages {

/// The order of a sum over columns, as a tree. Item k of a level is the sum of the items
/// cuts[k] … cuts[k + 1] - 1 of the level below, from the first on; none is empty. The first level
/// cuts the columns into blocks, and the last has one item.
using sum_order = std::vector<std::vector<std::size_t>>;

/// One step of an optimizer that follows Δ = weight · (target - present). The equations are those
/// of docs/reference/federated/server-steps.md.
struct moment_step {
  enum class kind : std::uint8_t { plain, heavy_ball, nesterov, adagrad, adam, yogi, adamw };
  kind rule = kind::plain;
  float weight = 1;
  float rate = 1;
  float beta1 = 0;  ///< Or the momentum.
  float beta2 = 0;
  float epsilon = 0;
  float second_start = 0;  ///< Is added to the second moment before the step.
  float bias1 = 1;
  float bias2 = 1;
  float decay = 0;
};

/// What a device computes of tensors, so that they need not be downloaded. Aggregation rules and
/// server steps find it through their arguments, with `arithmetic_of`.
///
/// Each result has the bits of the processor's kernel of that name in aggregation/kernels/, but for
/// the sign and payload of a NaN. Arguments that are elsewhere are uploaded, and tensors that are
/// returned are on the device. `rows` are one or more, finite, and of one size d > 0. An empty
/// origin, point or base is zero.
///
/// Throws: std::runtime_error if the device fails, or lacks doubles where they are needed.
/// Thread-safe.
class device_arithmetic {
 public:
  using row_span = std::span<const tensor>;
  using column_span = std::span<const std::size_t>;
  /// Ranks first … last - 1 of a column; 0 is its smallest value.
  struct ranks {
    std::size_t first = 0;
    std::size_t last = 0;
  };
  /// Row i is scales[i] · Σ coefficients[i n + j] · row j. Each `group` of rows is summed apart.
  struct mixture {
    std::vector<float> coefficients;
    std::vector<float> scales;
    std::size_t group = 1;
  };

  virtual ~device_arithmetic() = default;

  // In float32.

  [[nodiscard]] virtual tensor uploaded(const tensor& values) const = 0;
  [[nodiscard]] virtual bool all_finite(const tensor& values) const = 0;
  /// Of two tensors of one size.
  [[nodiscard]] virtual bool same_bits(const tensor& a, const tensor& b) const = 0;
  /// As the function `with_range`.
  [[nodiscard]] virtual tensor with_range(const tensor& whole, std::size_t at, const tensor& from,
                                          std::size_t first, std::size_t count) const = 0;
  /// Returns the next point, and replaces the moments that the rule has. One of another size is
  /// zero.
  [[nodiscard]] virtual tensor stepped(const moment_step& step, const tensor& present,
                                       const tensor& target, tensor& first,
                                       tensor& second) const = 0;
  /// Σ factors[i] · row i / divisor, clamped.
  [[nodiscard]] virtual tensor weighted_mean(row_span rows, std::span<const float> factors,
                                             float divisor) const = 0;
  /// The values are multiplied by `scale` while they are summed.
  [[nodiscard]] virtual tensor rank_mean(row_span rows, ranks kept, float scale) const = 0;
  /// These columns of each row; there is at least one.
  [[nodiscard]] virtual std::vector<tensor> columns(row_span rows, column_span chosen) const = 0;
  /// The same on the host, row after row.
  [[nodiscard]] virtual std::vector<float> sample(row_span rows, column_span chosen) const = 0;
  /// How many of the chosen values are above, at and below the origin. Shape: parts × rows.
  [[nodiscard]] virtual std::vector<std::array<std::size_t, 3>> signs(row_span rows,
                                                                      column_span chosen,
                                                                      const tensor& origin,
                                                                      std::size_t parts) const = 0;

  // With doubles.

  [[nodiscard]] virtual std::vector<tensor> mixed(row_span rows, const mixture& how) const = 0;
  /// factors[i] · (row i - origin), for each row.
  [[nodiscard]] virtual std::vector<tensor> scaled_changes(row_span rows,
                                                           std::span<const double> factors,
                                                           const tensor& origin) const = 0;
  [[nodiscard]] virtual tensor add_changes(const tensor& base, row_span rows,
                                           std::span<const double> factors,
                                           const tensor& origin) const = 0;
  [[nodiscard]] virtual tensor marked_mean(row_span rows, std::span<const double> weights,
                                           const tensor& unmarked) const = 0;
  [[nodiscard]] virtual tensor marked_rank_mean(row_span rows, std::size_t byzantine,
                                                std::size_t dropped_max,
                                                const tensor& unmarked) const = 0;
  [[nodiscard]] virtual tensor nearest_mean(row_span rows, ranks centre,
                                            std::size_t keep) const = 0;
  [[nodiscard]] virtual std::vector<double> squared_distances_to(row_span rows, const tensor& point,
                                                                 const sum_order& order) const = 0;
  /// Each block is summed in the precision `of`. Shape: rows × rows.
  [[nodiscard]] virtual std::vector<double> squared_distances(row_span rows, precision of,
                                                              const sum_order& order) const = 0;
};

/// That of the device which has the elements; null if none has.
[[nodiscard]] std::shared_ptr<const device_arithmetic> arithmetic_of(const tensor& values);

/// `whole`, with `count` float32 of `from`, from `first` on, in the place of those at `at`. It is
/// made on a device if either is on one.
[[nodiscard]] tensor with_range(tensor whole, std::size_t at, const tensor& from, std::size_t first,
                                std::size_t count);

}  // namespace starling::messages

#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "optimizers/backends/devices/training/plan/plan_builder.hpp"

namespace starling::optimizers::devices {

/// What replaces the kernel of one product, in this order.
struct library_steps {
  std::vector<kernel_call> copies{};
  library_product sizes{};  ///< Without its addresses, which are those of `a`, `b` and `c`.
  place a{};
  place b{};
  place c{};
  std::optional<kernel_call> bias_sums{};
  /// `c` is laid out as one split of the product, and `join_splits` must finish it.
  bool needs_epilogue = false;
};

/// Gives a plan's large products to cuBLASLt or CLBlast.
///
/// A library cannot read the table of passes. So kernels copy the factors into the workspace, whose
/// address is the same in all steps: rounded, padded, and with zeros for the absent examples.
class library_products {
 public:
  explicit library_products(plan_builder& b) : b_(b) {}

  /// None if the product is small, or is not one of two plain matrices.
  [[nodiscard]] std::optional<library_steps> lower(const product& p);

 private:
  /// A factor as it is stored, row after row.
  struct matrix {
    place at;
    std::size_t rows = 0;
    std::size_t columns = 0;
    bool grows = false;  ///< `rows` are those of one example.
  };

  [[nodiscard]] static std::optional<matrix> matrix_of(const product& p, product::factor which);
  [[nodiscard]] place copy_of(const matrix& factor, std::vector<kernel_call>& copies);

  plan_builder& b_;
  /// A factor of several products is copied once.
  std::map<std::tuple<space, std::size_t, std::size_t, std::size_t, std::size_t>, place> copied_;
};

}  // namespace starling::optimizers::devices

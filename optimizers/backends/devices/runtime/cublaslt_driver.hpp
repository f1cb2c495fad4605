#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>

#include "optimizers/backends/devices/runtime/cuda_context_driver.hpp"
#include "optimizers/backends/devices/runtime/queued_device_driver.hpp"

namespace starling::optimizers::devices {

/// Products by cuBLASLt. An algorithm is chosen from one product's shape and alignment, without
/// timing, and adds partial sums in a fixed order.
///
/// Throws: device_error.
class cublaslt_products {
 public:
  explicit cublaslt_products(const cuda_context& context);

  /// The result must not outlive this.
  [[nodiscard]] queue_work plan(const library_product& product);

 private:
  using object = std::shared_ptr<void>;
  /// cuBLASLt counts by columns, so it computes cᵀ = bᵀ aᵀ: its left factor is b.
  struct method {
    object operation;
    object left;
    object right;
    object result;
    cublaslt_choice choice{};
  };

  [[nodiscard]] method choose(const library_product& product) const;
  [[nodiscard]] object preferences_for(const library_product& product) const;
  void call(const auto& function, auto... arguments) const;
  [[nodiscard]] object create(const auto& make, const auto& destroy, auto... arguments) const;

  const cuda_context& context_;
  cublaslt_api lt_;
  object handle_;
  memory workspace_;
  std::map<std::array<std::uint32_t, 12>, method> methods_;  ///< By all that `choose` reads.
};

}  // namespace starling::optimizers::devices

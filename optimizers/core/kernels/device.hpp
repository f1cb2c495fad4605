#pragma once

#include <cstddef>
#include <string>
#include <utility>

namespace starling::optimizers {

/// Of c = a b: a is rows × depth, b depth × columns.
struct product_shape {
  std::size_t rows = 0;
  std::size_t columns = 0;
  std::size_t depth = 0;
};

/// c = scale · a b, or c += that. All are row-major, contiguous and in the host's memory.
struct matrix_product {
  product_shape shape;
  const float* a = nullptr;
  const float* b = nullptr;
  float* c = nullptr;
  bool a_transposed = false;  ///< It is stored as depth × rows.
  bool b_transposed = false;  ///< It is stored as columns × depth.
  bool adds = false;
  float scale = 1;
};

/// Something beside the processor that multiplies matrices. Thread-safe.
class matrix_device {
 public:
  virtual ~matrix_device() = default;
  [[nodiscard]] virtual std::string name() const = 0;
  /// Returns when `c` is there. Throws: std::runtime_error with what the device says.
  virtual void multiply(const matrix_product& what) = 0;
};

/// While it lives, the large products of this thread's kernels go to a device; null: to none.
class device_scope {
 public:
  /// Multiplications that a core does in about the time of a call to a device, some 20 µs.
  static constexpr std::size_t volume_min = std::size_t{1} << 20U;

  explicit device_scope(matrix_device* device) : before_(std::exchange(current(), device)) {}
  ~device_scope() { current() = before_; }
  device_scope(const device_scope&) = delete;
  device_scope& operator=(const device_scope&) = delete;

  /// Null: the processor.
  static matrix_device* for_product(const product_shape& s) {
    return s.rows * s.columns * s.depth >= volume_min ? current() : nullptr;
  }

 private:
  static matrix_device*& current() {
    thread_local matrix_device* device = nullptr;
    return device;
  }

  matrix_device* before_;
};

}  // namespace starling::optimizers

#pragma once

#include <array>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>

#include "optimizers/core/kernels/device.hpp"
#include "optimizers/core/machine/shared_library_driver.hpp"

namespace starling::optimizers {

/// A device with memory of its own: operands are copied there, and the result back. Threads take
/// turns.
class staged_device : public matrix_device {
 public:
  void multiply(const matrix_product& what) final {
    const std::lock_guard lock(mutex_);
    const auto [rows, columns, depth] = what.shape;
    const operand a{stage(0, what.a, rows * depth), what.a_transposed ? rows : depth};
    const operand b{stage(1, what.b, depth * columns), what.b_transposed ? depth : columns};
    const operand c{stage(2, what.adds ? what.c : nullptr, rows * columns), columns};
    sgemm(what, a, b, c);
    download(c.memory, what.c, rows * columns * sizeof(float));
  }

 protected:
  struct operand {
    void* memory;
    std::size_t row;  ///< Numbers in a row, as it is stored.
  };
  virtual std::shared_ptr<void> allocate(std::size_t bytes) = 0;
  virtual void upload(const float* from, void* to, std::size_t bytes) = 0;
  /// Waits for what was begun before.
  virtual void download(void* from, float* to, std::size_t bytes) = 0;
  virtual void sgemm(const matrix_product& what, operand a, operand b, operand c) = 0;

 private:
  struct buffer {
    std::shared_ptr<void> memory;
    std::size_t numbers = 0;
  };
  void* stage(std::size_t which, const float* from, std::size_t numbers) {
    auto& to = buffers_[which];
    if (to.numbers < numbers) {
      to = {};
      to = {allocate(numbers * sizeof(float)), numbers};
    }
    if (from != nullptr) upload(from, to.memory.get(), numbers * sizeof(float));
    return to.memory.get();
  }

  std::mutex mutex_;
  std::array<buffer, 3> buffers_;
};

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <memory>
#include <span>

#include "optimizers/backends/devices/runtime/cuda_context_driver.hpp"

namespace starling::optimizers::devices {

/// Copies through two buffers of pinned memory: the host works on one while the GPU works on the
/// other. An upload waits for the stream only when both are full.
///
/// Throws: device_error.
class pinned_staging {
 public:
  explicit pinned_staging(const cuda_context& context);

  void upload(std::span<const std::byte> from, address to);
  void download(address from, std::span<std::byte> to);

 private:
  static constexpr std::size_t buffer_bytes = std::size_t{4} << 20U;

  struct buffer {
    std::shared_ptr<void> bytes;
    std::shared_ptr<void> done;  ///< An event after the last copy of a buffer that is not current.
  };
  /// Makes the other buffer current, and waits until the GPU is done with it.
  void swap_buffers();

  const cuda_context& context_;
  buffer current_;
  buffer other_;
  std::size_t used_ = 0;  ///< What queued uploads may still read of the current buffer.
};

}  // namespace starling::optimizers::devices

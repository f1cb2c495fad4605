#pragma once

#include <functional>
#include <memory>
#include <string>

#include "optimizers/backends/devices/runtime/device.hpp"
#include "optimizers/backends/devices/runtime/kernel_text.hpp"
#include "optimizers/backends/devices/runtime/range_allocator.hpp"

namespace starling::optimizers::devices {

/// Puts work into a queue. Throws: device_error.
using queue_work = std::function<void()>;

/// A kernel that is ready for a device.
class compiled_kernel {
 public:
  virtual ~compiled_kernel() = default;
  virtual void enqueue(const launch& what) const = 0;
};

/// What OpenCL and CUDA do differently. Only `compile` is called by several threads at once.
///
/// Throws: device_error.
class device_queue {
 public:
  virtual ~device_queue() = default;

  [[nodiscard]] virtual device_facts facts() const = 0;
  /// Adds a range to `free`, after which it has one of `bytes`.
  virtual void grow(range_allocator& free, std::uint64_t bytes) = 0;
  virtual void upload(std::span<const std::byte> from, address to) = 0;
  virtual void download(address from, std::span<std::byte> to) = 0;
  virtual void finish() = 0;

  [[nodiscard]] virtual std::unique_ptr<compiled_kernel> compile(const kernel_request& request,
                                                                 const std::string& text) = 0;
  /// Whether `plan` takes factors in bfloat16.
  [[nodiscard]] virtual bool multiplies_bfloat16() const = 0;
  [[nodiscard]] virtual queue_work plan(const library_product& product) = 0;
  /// The same work, in the form that is cheapest to repeat.
  [[nodiscard]] virtual queue_work record(queue_work work) = 0;
};

/// A device on a queue. It takes turns between threads, allocates, compiles each kernel once,
/// counts, and rejects all work after a failure. Releasing memory never waits for the queue.
[[nodiscard]] std::shared_ptr<device> make_queued_device(std::unique_ptr<device_queue> queue,
                                                         kernel_files files);

/// The error for an allocation of `bytes` that does not fit.
[[nodiscard]] device_error memory_error(const device_facts& facts, std::uint64_t bytes);

/// The error for a number that none of the devices with these names has.
[[nodiscard]] device_error number_error(const char* driver, std::size_t number,
                                        std::span<const std::string> names);

}  // namespace starling::optimizers::devices

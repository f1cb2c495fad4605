#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

namespace starling::messages {

class device_arithmetic;

/// Float32 elements in the memory of a device. They do not change once a tensor has them.
/// Thread-safe.
class device_storage {
 public:
  virtual ~device_storage() = default;

  /// Tells devices apart; an address means nothing on another one.
  [[nodiscard]] virtual const void* owner() const = 0;
  [[nodiscard]] virtual std::uint64_t address() const = 0;
  /// Waits for the work that produces them, and copies them all.
  ///
  /// Throws: std::runtime_error if the device has failed.
  virtual void download(std::span<float> to) const = 0;
  /// What their device computes; null: nothing, and they are downloaded instead.
  [[nodiscard]] virtual std::shared_ptr<const device_arithmetic> arithmetic() const { return {}; }
};

/// Where a tensor's elements are on a device.
struct device_range {
  const device_storage* storage = nullptr;  ///< Null: nowhere. It lives as long as the tensor.
  std::size_t first = 0;                    ///< Elements.
};

}  // namespace starling::messages

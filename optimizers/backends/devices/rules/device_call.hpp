#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/tensor.hpp"
#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

static_assert(sizeof(std::size_t) == sizeof(std::uint64_t), "kernels read tables of sizes as u64");

/// One operation on a device. The addresses that it gives are valid while it lives.
class device_call {
 public:
  static constexpr std::uint32_t column_threads = 256;

  /// Memory for `count` tensors of `size` floats, which are `stride` floats apart.
  struct output {
    memory held;
    std::size_t count = 0;
    std::size_t size = 0;
    std::size_t stride = 0;

    [[nodiscard]] address first() const { return held->first(); }
  };

  explicit device_call(device& on) : on_(&on) {}

  [[nodiscard]] const device_facts& facts() const { return on_->facts(); }
  /// Throws device_error, which names `purpose`, if the device has no doubles.
  void require_doubles(std::string_view purpose) const;

  /// Uploads them unless they are there; 0 of an empty tensor.
  [[nodiscard]] address input(const messages::tensor& values);
  /// A table of the addresses of rows of one size.
  [[nodiscard]] address inputs(std::span<const messages::tensor> rows);
  /// A copy of contiguous numbers; 0 of none.
  [[nodiscard]] address table(const auto& numbers) {
    return table_of(std::as_bytes(std::span(numbers)));
  }
  [[nodiscard]] address scratch(std::size_t bytes);
  [[nodiscard]] output allocate(std::size_t size, std::size_t count = 1);

  void run(const launch& one) { on_->run(std::span(&one, 1)); }
  /// One thread for each of `size` items. That number is put before the other arguments.
  void run_each(kernel_request kernel, std::size_t size, std::vector<std::uint64_t> arguments,
                std::uint32_t threads = column_threads);

  template <class Number>
  [[nodiscard]] std::vector<Number> read(address from, std::size_t count) {
    std::vector<Number> numbers(count);
    on_->download(from, std::as_writable_bytes(std::span(numbers)));
    return numbers;
  }
  /// `all_finite`: what is certain of the kernel that has written it.
  [[nodiscard]] messages::tensor tensor_of(const output& written, std::optional<bool> all_finite);
  [[nodiscard]] std::vector<messages::tensor> tensors_of(const output& written,
                                                         std::optional<bool> all_finite);

 private:
  [[nodiscard]] address table_of(std::span<const std::byte> bytes);

  device* on_;
  std::vector<messages::tensor> uploaded_;
  std::vector<memory> held_;
};

/// A float as an argument of a kernel.
inline std::uint64_t argument_of(float value) {
  return std::bit_cast<std::uint32_t>(value);
}

/// How many blocks of `each` hold `items`.
[[nodiscard]] std::uint32_t blocks_holding(std::size_t items, std::size_t each);

}  // namespace starling::optimizers::devices

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "messages/types/device_storage.hpp"

namespace starling::messages {

/// What the elements of a tensor are: a model's parameters float32, an optimizer's points float64.
enum class precision : std::uint8_t { float32, float64 };

/// A flat vector of numbers that is shared, not copied, when it is passed on.
///
/// Immutable while shared: `mutate` copies first unless this is the only owner. Storage of 16
/// or more float32 is 64-byte aligned. Copying is one atomic increment; safe across threads as
/// `std::shared_ptr<const T>` is.
///
/// Its elements may be on a device. Whatever reads them then downloads them, once, and throws
/// std::runtime_error if the device has failed.
class tensor {
 public:
  using hash = std::array<std::byte, 32>;                            ///< BLAKE3.
  static constexpr std::size_t chunk_bytes = std::size_t{1} << 20U;  ///< What one hash covers.
  static constexpr std::size_t slice_alignment = 16;                 ///< Elements.

  tensor() = default;
  /// `size` zeros.
  explicit tensor(std::size_t size);
  explicit tensor(std::span<const float> values);
  explicit tensor(std::span<const double> values);
  /// `size` elements of unspecified value, for whoever fills them at once.
  static tensor uninitialised(std::size_t size, precision of = precision::float32);
  /// `size` float32 on a device. `all_finite`: what is known of them.
  static tensor on_device(std::shared_ptr<const device_storage> storage, std::size_t size,
                          std::optional<bool> all_finite);
  /// The same elements, which have been uploaded to `storage`.
  [[nodiscard]] tensor with_device_copy(std::shared_ptr<const device_storage> storage) const;

  tensor(const tensor& other) noexcept;
  tensor(tensor&& other) noexcept : block_(std::exchange(other.block_, nullptr)) {}
  tensor& operator=(tensor other) noexcept {
    std::swap(block_, other.block_);
    return *this;
  }
  ~tensor();

  [[nodiscard]] std::size_t size() const;  ///< Elements.
  [[nodiscard]] bool empty() const { return size() == 0; }
  /// Of an empty one: float32.
  [[nodiscard]] messages::precision precision() const;
  /// Throws: logic_error unless they are float32; `doubles`: unless they are float64. An empty
  /// tensor has none of either.
  [[nodiscard]] std::span<const float> values() const;
  [[nodiscard]] std::span<const double> doubles() const;
  [[nodiscard]] std::span<const std::byte> bytes() const;
  /// Write access until the tensor is next read or copied; copies the elements first when others
  /// share them.
  [[nodiscard]] std::span<float> mutate();
  [[nodiscard]] std::span<double> mutate_doubles();
  /// Where the elements are on a device. After `mutate` they are on none.
  [[nodiscard]] device_range device() const;
  /// Whether they can be read without a download.
  [[nodiscard]] bool is_on_host() const;
  /// Whether no element is NaN or infinite. Looked at once per storage, however many share it.
  [[nodiscard]] bool all_finite() const;
  /// Whether both are the same storage, hence equal without looking.
  [[nodiscard]] bool same_storage(const tensor& other) const {
    return block_ == other.block_ || same_range(other);
  }

  /// `count` elements from `first` on. The slice is a view that keeps the whole storage alive if
  /// `first` is a multiple of `slice_alignment`, and a copy otherwise. `mutate` copies a view.
  ///
  /// Throws: out_of_range.
  [[nodiscard]] tensor slice(std::size_t first, std::size_t count) const;
  /// The hash of each `chunk_bytes` of its bytes; the last chunk holds the remainder.
  ///
  /// Cost: a range of a large storage is hashed once, however many tensors and views share it.
  [[nodiscard]] std::vector<hash> chunk_hashes() const;
  /// The hash of the concatenated `chunk_hashes`. It covers the bytes, not the precision.
  [[nodiscard]] hash digest() const;
  /// Records the result of `chunk_hashes`, for a caller that has verified each chunk.
  void assume_chunk_hashes(std::span<const hash> verified) const;

  /// Equal size, precision and bits.
  friend bool operator==(const tensor& a, const tensor& b);

 private:
  struct block;
  static block* allocate(std::size_t size, messages::precision of);
  static void release(block* b) noexcept;
  static std::byte* data(block* b);
  [[nodiscard]] bool same_range(const tensor& other) const;
  void own();

  block* block_ = nullptr;
};

}  // namespace starling::messages

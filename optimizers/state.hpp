#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace starling::optimizers {

/// The continuation of a state that is too large to keep in memory.
class state_file {
 public:
  virtual ~state_file() = default;
  [[nodiscard]] virtual std::size_t size() const = 0;
  /// A failure shows in `read`.
  virtual void append(std::span<const std::byte> bytes) = 0;
  /// Sets errno where it returns false. Any thread may call it.
  [[nodiscard]] virtual bool read(std::size_t offset, std::span<std::byte> into) const = 0;
};

/// Null, or an empty function: the state stays in memory.
using state_file_factory = std::function<std::shared_ptr<state_file>()>;

/// What must be remembered of something to go on with it later, bit by bit. Whoever has a state
/// lists it once, in `exchange(state&)`, which writes it down or takes it over.
///
/// Bytes that do not fit make it `broken`, and nothing is taken over from there on; then what was
/// being restored is of no use. Lengths are those that the owner has: none is read.
class state {
 public:
  /// To write.
  state() = default;
  /// To take over what was written.
  explicit state(std::vector<std::byte> bytes) : bytes_(std::move(bytes)), reading_(true) {}

  static constexpr std::size_t in_memory_max = std::size_t{16} << 20U;
  /// To write. What exceeds `in_memory_max` goes to `rest()`.
  static state streamed(state_file_factory open) {
    state out;
    out.open_ = std::move(open);
    return out;
  }
  /// To take over what was written; `rest` may be null.
  state(std::vector<std::byte> bytes, std::shared_ptr<state_file> rest)
      : bytes_(std::move(bytes)), reading_(true), rest_(std::move(rest)) {}
  /// Only while writing: for shared values, which would be copied to make them writable.
  void write(std::span<const std::byte> values) {
    bytes({const_cast<std::byte*>(values.data()), values.size()});
  }

  /// Numbers, enums, and plain structs of them without padding.
  template <class T>
  requires(std::is_trivially_copyable_v<T> && !std::is_pointer_v<T>) void exchange(T& value) {
    bytes({reinterpret_cast<std::byte*>(&value), sizeof(T)});
  }
  template <class T>
  requires std::is_trivially_copyable_v<T>
  void exchange(std::span<T> values) {
    bytes({reinterpret_cast<std::byte*>(values.data()), values.size_bytes()});
  }
  template <class T>
  void exchange(std::vector<T>& values) {
    exchange(std::span<T>(values));
  }

  [[nodiscard]] bool reading() const { return reading_; }
  /// Bytes that are still to be taken over: a length that was written can be held against it.
  [[nodiscard]] std::size_t left() const {
    return reading_ ? bytes_.size() + (rest_ ? rest_->size() : 0) - at_ : 0;
  }
  /// Whether bytes were missing, or some were left over at the end.
  [[nodiscard]] bool broken() const { return broken_ || left() != 0; }
  /// What was taken over cannot be.
  void refuse() { broken_ = true; }
  [[nodiscard]] const std::vector<std::byte>& written() const { return bytes_; }
  [[nodiscard]] const std::shared_ptr<state_file>& rest() const { return rest_; }

 private:
  void bytes(std::span<std::byte> part) {
    if (!reading_) {
      if (part.empty()) return;
      const auto end = bytes_.size();
      if (open_ && end > 0 && end + part.size() > in_memory_max)
        rest_ = std::exchange(open_, nullptr)();
      if (rest_) return rest_->append(part);
      bytes_.resize(end + part.size());
      std::memcpy(bytes_.data() + end, part.data(), part.size());
      return;
    }
    if (broken_ || part.size() > left()) {
      broken_ = true;
      return;
    }
    const auto here = at_ < bytes_.size() ? std::min(part.size(), bytes_.size() - at_) : 0;
    if (here > 0) std::memcpy(part.data(), bytes_.data() + at_, here);
    if (here < part.size()) broken_ = !rest_->read(at_ + here - bytes_.size(), part.subspan(here));
    at_ += part.size();
  }

  std::vector<std::byte> bytes_;
  std::size_t at_ = 0;
  bool reading_ = false;
  bool broken_ = false;
  state_file_factory open_;
  std::shared_ptr<state_file> rest_;
};

}  // namespace starling::optimizers

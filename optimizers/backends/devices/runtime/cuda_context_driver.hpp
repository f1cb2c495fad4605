#pragma once

#include <cstddef>
#include <memory>

#include "optimizers/backends/devices/runtime/cuda_api_driver.hpp"
#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

/// A GPU's primary context, which other libraries of the process share, and one stream.
/// It must outlive all that it has created. Thread-safe.
///
/// Throws: device_error.
class cuda_context {
 public:
  explicit cuda_context(std::size_t number);
  cuda_context(const cuda_context&) = delete;
  cuda_context& operator=(const cuda_context&) = delete;
  ~cuda_context() = default;

  [[nodiscard]] const cuda_api& api() const { return cu_; }
  [[nodiscard]] void* stream() const { return stream_.get(); }
  [[nodiscard]] const device_facts& facts() const { return facts_; }
  [[nodiscard]] int architecture() const { return architecture_; }  ///< 90 for sm_90.
  [[nodiscard]] int cuda_major() const { return cuda_major_; }

  /// Returns the status of a call with this context current. The thread then has its former one
  /// again, which may be PyTorch's on another GPU.
  int status_of(const auto& function, auto... arguments) const {
    if (const int status = cu_.cuCtxPushCurrent_v2(context_.get()); status != 0) return status;
    const int status = function(arguments...);
    void* popped = nullptr;
    cu_.cuCtxPopCurrent_v2(&popped);
    return status;
  }
  void call(const auto& function, auto... arguments) const {
    check(function.name(), status_of(function, arguments...));
  }
  void check(const char* function, int status) const;

  /// For a function that puts an object into its first parameter.
  [[nodiscard]] std::shared_ptr<void> create(const auto& make, const auto& destroy,
                                             auto... arguments) const {
    void* made = nullptr;
    call(make, &made, arguments...);
    return own(made, destroy);
  }
  [[nodiscard]] std::shared_ptr<void> own(void* object, const auto& destroy) const {
    return {object, [this, destroy](void* held) { status_of(destroy, held); }};
  }
  /// Null if they do not fit. The result may be released only while no work uses it.
  [[nodiscard]] memory try_allocate(std::size_t bytes) const;

 private:
  [[nodiscard]] int find_device(std::size_t number) const;
  [[nodiscard]] std::string name_of(int device) const;

  cuda_api cu_;
  int cuda_major_ = 0;
  int architecture_ = 0;
  std::shared_ptr<void> context_;
  std::shared_ptr<void> stream_;
  device_facts facts_;
};

}  // namespace starling::optimizers::devices

#pragma once

#include <map>
#include <memory>
#include <utility>

#include "messages/types/tensor.hpp"
#include "optimizers/backends/devices/runtime/device.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::optimizers::devices {

/// The data sets that are on a device.
class uploaded_data {
 public:
  struct addresses {
    address inputs = 0;
    address targets = 0;
  };

  [[nodiscard]] bool has(const std::shared_ptr<const dataset>& data) const;
  /// Uploads it on the first call.
  [[nodiscard]] addresses of(device& on, const std::shared_ptr<const dataset>& data);
  /// Frees the copies of those that have lost their last owner.
  void release_unowned();

 private:
  struct copy {
    std::weak_ptr<const dataset> source;
    memory inputs;
    memory targets;
  };
  std::map<const dataset*, copy> copies_;
};

/// The tensors of one call, which stay on the device while it lives. It uploads a storage once, and
/// none that equals the one before it. The tensors must outlive it.
class uploaded_tensors {
 public:
  explicit uploaded_tensors(device& on) : on_(&on) {}

  /// Aligned to 16 bytes; 0 of an empty one.
  [[nodiscard]] address of(const messages::tensor& values);

 private:
  device* on_;
  std::map<std::pair<const float*, std::size_t>, messages::tensor> copies_;
  messages::tensor last_;
};

}  // namespace starling::optimizers::devices

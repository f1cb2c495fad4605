#pragma once

#include <cstddef>
#include <memory>
#include <optional>

#include "messages/types/tensor.hpp"
#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

/// A tensor of `size` float32 at `first`, which lies in `held` and is not written again. It is
/// downloaded when the host first reads it. `all_finite`: what the producing kernel has found.
[[nodiscard]] messages::tensor tensor_at(device& on, memory held, address first, std::size_t size,
                                         std::optional<bool> all_finite);

/// Whether its elements are on that device.
[[nodiscard]] bool is_on(const device& on, const messages::tensor& values);

/// The same elements on that device, which are uploaded unless they are there.
[[nodiscard]] messages::tensor uploaded(device& on, const messages::tensor& values);

/// Of a tensor on a device, while it lives unchanged; 0 of an empty one.
[[nodiscard]] address address_of(const messages::tensor& values);

/// What `messages::arithmetic_of` gives for a tensor on that device. It is defined in `../rules/`.
[[nodiscard]] std::shared_ptr<const messages::device_arithmetic> arithmetic_on(
    std::shared_ptr<device> on);

}  // namespace starling::optimizers::devices

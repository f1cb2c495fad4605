#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "optimizers/backends/devices/runtime/device.hpp"
#include "optimizers/core/gradient/device_requests.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers::devices {

/// Names what a device cannot compute of this model, such as "the layer graph_attention".
[[nodiscard]] std::optional<std::string> unsupported_part(const model& learned);

/// The bytes that one node's steps need while they run, without its parameters and moments. It
/// needs no device.
[[nodiscard]] std::uint64_t working_bytes(const model& learned, std::size_t batch,
                                          std::size_t micro_batches);

/// `learned` has no `unsupported_part`.
[[nodiscard]] std::unique_ptr<device_model> load_model(std::shared_ptr<device> on,
                                                       std::shared_ptr<const model> learned,
                                                       std::size_t micro_batches = 1);

/// Takes one step on the device and on the processor, and says how they differ, if they do.
[[nodiscard]] std::optional<std::string> difference_from_processor(
    device_model& loaded, const model& learned, const messages::tensor& parameters,
    std::shared_ptr<const dataset> data);

}  // namespace starling::optimizers::devices

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>

#include "optimizers/backends/devices/runtime/device.hpp"
#include "optimizers/backends/devices/training/plan/product.hpp"
#include "optimizers/core/gradient/device_requests.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers::devices {

/// Names what a device cannot compute of this model, such as "the layer graph_attention".
[[nodiscard]] std::optional<std::string> unsupported_part(const model& learned);

/// The bytes that one node's steps need while they run, without its parameters and moments. It
/// needs no device, and includes the gradient, which steps without clipping may not need.
[[nodiscard]] std::uint64_t working_bytes(const model& learned, std::size_t batch,
                                          std::size_t micro_batches);

struct load_options {
  /// Training in float32 rounds the factors of products to TF32, if there are tensor cores.
  bool allows_tf32 = false;
  /// For tests: without tensor cores, their instruction is emulated, slowly.
  bool emulates_tensor_cores = false;
  /// Nodes take turns if their workspaces together would be larger.
  std::uint64_t working_bytes_max = std::numeric_limits<std::uint64_t>::max();
  /// For tuning: replaces the tiles that have been chosen for a shape.
  std::function<tiling(const product_shape&, tiling)> retile{};
  /// For tuning: in training, cuBLASLt or CLBlast takes each product with at least so many
  /// multiplications for each element of its three matrices.
  std::optional<std::size_t> library_reuse_min{};
};

/// `learned` has no `unsupported_part`.
[[nodiscard]] std::unique_ptr<device_model> load_model(std::shared_ptr<device> on,
                                                       std::shared_ptr<const model> learned,
                                                       std::size_t micro_batches = 1,
                                                       load_options options = {});

/// The relative errors of a gradient that show a fault, in float32 and with rounded factors.
constexpr double gradient_error_max = 1e-2;
constexpr double rounded_gradient_error_max = 0.2;

/// Takes one step on the device and on the processor, and says how they differ, if they do.
///
/// `tolerance` bounds the relative error of each block's gradient. The default allows for units of
/// a large network that lie so near a ReLU's bend that they fall on different sides of it.
[[nodiscard]] std::optional<std::string> difference_from_processor(
    device_model& loaded, const model& learned, const messages::tensor& parameters,
    std::shared_ptr<const dataset> data, std::optional<double> tolerance = std::nullopt);

}  // namespace starling::optimizers::devices

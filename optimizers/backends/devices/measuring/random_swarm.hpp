#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "optimizers/backends/devices/measuring/device_cases.hpp"
#include "optimizers/backends/devices/training/load_model.hpp"

namespace starling::optimizers::devices {

enum class measured_rule : std::uint8_t { mean, median, trimmed_mean };

/// The ranks whose mean is the rule's result. The trimmed mean drops a fifth at each end.
[[nodiscard]] std::pair<std::size_t, std::size_t> kept_ranks(measured_rule rule, std::size_t rows);

/// Applies the rule to rows that are on a device. It does not wait for the result.
[[nodiscard]] messages::tensor aggregated(measured_rule rule,
                                          std::span<const messages::tensor> rows);

/// The nodes of a star without their actors. They take steps of SGD on random examples.
///
/// Throws: std::runtime_error if the device fails, or cannot train the case.
class random_swarm {
 public:
  static constexpr std::size_t steps = 5;
  static constexpr std::size_t batch_size = 32;

  [[nodiscard]] static bool has_model(std::string_view name, factor_precision factors);

  random_swarm(std::shared_ptr<device> on, const swarm_case& wanted);

  /// Lowers the model again, with other tiles.
  void retile(decltype(load_options::retile) choose);

  /// Throws if a step differs from the processor's, or a node alone from that node in the batch.
  void check();
  /// The relative error of the gradient of a full batch, with the very kernels that `train` uses.
  /// None: the processor would take minutes.
  [[nodiscard]] std::optional<double> gradient_error();

  /// Every node's steps from the shared model.
  [[nodiscard]] std::vector<messages::tensor> train();
  /// The same, and the rule's result becomes the shared model.
  void take_round(measured_rule rule);

 private:
  std::shared_ptr<device> on_;
  std::shared_ptr<const dataset> data_;
  std::shared_ptr<const model> learned_;
  load_options options_;
  std::unique_ptr<device_model> loaded_;
  std::vector<training_request> requests_;
};

}  // namespace starling::optimizers::devices

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "optimizers/core/gradient/device_requests.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// Totals since the device was opened, but for the memory.
struct device_counts {
  std::uint64_t bytes_allocated = 0;
  std::uint64_t bytes_uploaded = 0;
  std::uint64_t bytes_downloaded = 0;
  std::uint64_t tensors_downloaded = 0;
  std::uint64_t launches = 0;
};

/// A GPU as a run sees it; the module `devices` opens one. Thread-safe.
///
/// Throws: std::runtime_error if the device fails.
class compute_device {
 public:
  virtual ~compute_device() = default;

  [[nodiscard]] virtual std::string name() const = 0;
  [[nodiscard]] virtual std::uint64_t memory_bytes() const = 0;
  [[nodiscard]] virtual bool has_doubles() const = 0;
  /// It answers after a failure, too.
  [[nodiscard]] virtual device_counts counts() const = 0;

  /// `learned` has no `registry::unsupported_part`.
  [[nodiscard]] virtual std::unique_ptr<device_model> load(std::shared_ptr<const model> learned,
                                                           std::size_t micro_batches) = 0;
  /// Takes one step here and on the processor, and says how they differ, if they do.
  [[nodiscard]] virtual std::optional<std::string> difference_from_processor(
      device_model& loaded, const model& learned, const messages::tensor& parameters,
      std::shared_ptr<const dataset> data) = 0;
  /// The same elements, which are uploaded unless they are here.
  [[nodiscard]] virtual messages::tensor uploaded(const messages::tensor& values) = 0;
  /// Waits for all earlier work, so it throws if any has failed.
  virtual void finish() = 0;
};

/// A device as one node's learners see it.
class learner_device {
 public:
  virtual ~learner_device() = default;

  /// Says that `train` will be called with this request.
  virtual void announce(training_request request) = 0;
  /// Waits for the device, unless the request was announced and has been answered since.
  [[nodiscard]] virtual training_answer train(const training_request& request) = 0;
  /// Waits for the device.
  [[nodiscard]] virtual evaluation evaluate(const evaluation_request& request) = 0;
};

}  // namespace starling::optimizers

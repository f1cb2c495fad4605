#pragma once

#include <memory>
#include <mutex>
#include <vector>

#include "messages/threads/first_failure.hpp"
#include "optimizers/core/gradient/compute_device.hpp"

namespace starling::actors {

/// A run's model on its device. Any thread may call it, and waits for its turn and for the device.
///
/// Throws: std::runtime_error if the device fails, and from then on in every call.
class locked_model {
 public:
  locked_model(std::shared_ptr<optimizers::compute_device> device,
               std::unique_ptr<optimizers::device_model> loaded);

  [[nodiscard]] const std::shared_ptr<optimizers::compute_device>& device() const {
    return device_;
  }

  [[nodiscard]] std::vector<optimizers::training_answer> train(
      std::vector<optimizers::training_request> requests);
  /// Cost: equal requests that follow each other are computed once.
  [[nodiscard]] std::vector<optimizers::evaluation> evaluate(
      const std::vector<optimizers::evaluation_request>& requests);
  /// Also finds a failure that only a rule or a download has seen.
  void throw_if_failed();

 private:
  template <class Call>
  auto guarded(const Call& call);

  std::shared_ptr<optimizers::compute_device> device_;
  std::unique_ptr<optimizers::device_model> loaded_;
  std::mutex mutex_;
  messages::first_failure failure_;
};

}  // namespace starling::actors

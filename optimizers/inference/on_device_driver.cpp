#include "optimizers/inference/on_device_driver.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>

#include "optimizers/core/gradient/compute_device.hpp"
#include "optimizers/inference/device_network.hpp"
#include "optimizers/registry.hpp"
#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::optimizers {

namespace {

std::size_t piece_bytes_on(const compute_device& device) {
  constexpr std::uint64_t bytes_max = std::uint64_t{64} << 20U;
  return static_cast<std::size_t>(std::min(bytes_max, device.memory_bytes() / 16));
}

class uploaded_network final : public device_network {
 public:
  uploaded_network(std::shared_ptr<compute_device> device,
                   const std::shared_ptr<const model>& learned, messages::tensor parameters)
      : device_network(learned, piece_bytes_on(*device)),
        device_(std::move(device)),
        loaded_(device_->load(learned, 1)),
        saved_(std::move(parameters)),
        uploaded_(device_->uploaded(saved_)) {}

  [[nodiscard]] std::string device_name() const override { return device_->name(); }

 private:
  [[nodiscard]] std::vector<float> outputs_of_piece(std::span<const float> parameters,
                                                    std::span<const float> inputs) const override {
    const std::scoped_lock alone(mutex_);
    return is_compared_ ? loaded_->outputs(tensor_of(parameters), inputs)
                        : compared_outputs(parameters, inputs);
  }

  [[nodiscard]] evaluation evaluate_piece(std::span<const float> parameters,
                                          const batch& examples) const override {
    auto data = std::make_shared<dataset>();
    data->features = features();
    data->inputs.assign_range(examples.inputs);
    data->targets.assign_range(examples.targets);
    const evaluation_request request{tensor_of(parameters), std::move(data), examples.size()};
    const std::scoped_lock alone(mutex_);
    if (!is_compared_) compared_outputs(parameters, examples.slice(0, 1).inputs);
    return loaded_->evaluate({&request, 1}).front();
  }

  std::vector<float> compared_outputs(std::span<const float> parameters,
                                      std::span<const float> inputs) const {
    std::vector<float> outputs;
    try {
      outputs = loaded_->outputs(tensor_of(parameters), inputs);
    } catch (const std::runtime_error& why) {
      throw unusable_device(why.what());
    }
    if (const auto how = difference_from_processor(parameters, inputs, outputs)) {
      throw unusable_device(device_name() + " and the processor disagree: " + *how +
                            "\nhint: update the driver, or use the device cpu");
    }
    // An example of zeros does not show whether the first layer multiplies correctly.
    is_compared_ = std::ranges::any_of(inputs.first(features()), [](float x) { return x != 0; });
    return outputs;
  }

  [[nodiscard]] messages::tensor tensor_of(std::span<const float> parameters) const {
    const bool are_saved =
        parameters.data() == saved_.values().data() && parameters.size() == saved_.size();
    return are_saved ? uploaded_ : messages::tensor(parameters);
  }

  std::shared_ptr<compute_device> device_;
  std::unique_ptr<device_model> loaded_;
  messages::tensor saved_;  ///< Shares its numbers with `trained_model::parameters`.
  messages::tensor uploaded_;
  mutable std::mutex mutex_;  ///< Guards `loaded_` and `is_compared_`.
  mutable bool is_compared_ = false;
};

std::shared_ptr<const model> upload_network(const std::shared_ptr<const model>& plain,
                                            const messages::tensor& parameters,
                                            const starling::strategy::local_work& where) try {
  auto part = modules().unsupported_part(*plain);
  if (dynamic_cast<const policy*>(plain.get()) != nullptr) part = "a policy";
  if (part) {
    throw unusable_device("a device cannot compute " + *part + "\nhint: use the device cpu");
  }
  return std::make_shared<const uploaded_network>(modules().open_device(where), plain, parameters);
} catch (const std::runtime_error& why) {
  throw unusable_device(why.what());
}

}  // namespace

void compute_on(trained_model& trained, const starling::strategy::local_work& where) {
  const auto* before = dynamic_cast<const device_network*>(trained.network.get());
  const bool is_processor = where.device == starling::strategy::device::cpu;
  if (is_processor && before == nullptr) return;
  const auto plain = before == nullptr ? trained.network : before->plain();
  trained.network = is_processor ? plain : upload_network(plain, trained.parameters, where);
  trained.answers = std::dynamic_pointer_cast<const predictor>(trained.network);
}

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <variant>
#include <vector>

#include "messages/types/tensor.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/strategy.hpp"

// What learners ask of a device. A request is a value, and its answer depends on nothing else.

namespace starling::optimizers {

/// As the class `sgd`.
struct sgd_steps {
  float rate = 0;
  float momentum = 0;
  float weight_decay = 0;
  float proximal = 0;  ///< Pulls towards `training_request::start`.
};

/// As the class `adam`.
struct adam_steps {
  float rate = 0;
  float beta1 = 0;
  float beta2 = 0;
  float epsilon = 0;
  float weight_decay = 0;
  bool is_decoupled = false;
};

/// What an update rule carries from round to round. An empty tensor stands for zeros.
struct optimizer_memory {
  messages::tensor first{};  ///< The velocity, or Adam's first moment.
  messages::tensor second{};
  double beta1_power = 1;
  double beta2_power = 1;
};

/// The local steps of one node in one round.
struct training_request {
  messages::tensor start;
  std::shared_ptr<const dataset> data;    ///< It is uploaded once.
  std::vector<std::uint32_t> rows{};      ///< Of `data`, step after step.
  std::vector<std::uint32_t> examples{};  ///< By step; none is 0.
  bool flips_labels = false;              ///< As `shard::flip_labels`.
  std::variant<sgd_steps, adam_steps> rule{};
  optimizer_memory memory{};
  float clip = 0;                 ///< The longest gradient; 0: any.
  messages::tensor correction{};  ///< Is added to each gradient, as by `tilted_model`; or empty.
  std::uint64_t seed = 0;         ///< Of this node and round, for dropout.
  float pull = 0;  ///< With a `correction`: so many times the parameters are added as well (Ditto).
  /// For comparisons with the processor: by micro-batch, the seeds that replace those from `seed`.
  std::vector<std::uint64_t> given_seeds{};
};

struct training_answer {
  messages::tensor parameters;
  optimizer_memory memory{};
  std::vector<float> losses{};  ///< By step: the mean over its examples, before it.
};

struct evaluation_request {
  messages::tensor parameters;
  std::shared_ptr<const dataset> data;
  std::size_t examples = 0;  ///< The first so many.
};

/// One model on one device. The tensors that it returns are on that device.
///
/// Throws: std::runtime_error if the device fails. Thread safety: one call at a time.
class device_model {
 public:
  virtual ~device_model() = default;

  /// Answers all requests in the same launches, or in turns where they do not fit together.
  [[nodiscard]] virtual std::vector<training_answer> train(
      std::span<const training_request> requests) = 0;
  [[nodiscard]] virtual std::vector<evaluation> evaluate(
      std::span<const evaluation_request> requests) = 0;
  /// What the last layer says. Shape: examples × its outputs.
  [[nodiscard]] virtual std::vector<float> outputs(const messages::tensor& parameters,
                                                   std::span<const float> inputs) = 0;

  /// Into how many parts it divides a step's examples, as `stepping_model` does.
  [[nodiscard]] virtual std::size_t micro_batches() const { return 1; }
  /// Whether training rounds the factors of products to TF32 or bfloat16.
  [[nodiscard]] virtual bool rounds_factors() const { return false; }
};

}  // namespace starling::optimizers

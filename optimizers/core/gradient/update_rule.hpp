#pragma once

#include <memory>
#include <span>
#include <vector>

#include "messages/types/strong.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/options.hpp"
#include "optimizers/state.hpp"

namespace starling::optimizers {

struct optimizer_memory;
struct training_request;

/// How one batch changes the parameters, and what is remembered from batch to batch.
///
/// The memory (momentum, moments) stays with the node over rounds: with one local step a round, the
/// mean of the nodes' proposals is then what one node would do with all their batches.
class update_rule {
 public:
  virtual ~update_rule() = default;
  /// Takes the learning rate that belongs to a round.
  virtual void begin(messages::round_number round) = 0;
  /// One step on `parameters` (d); `adopted` (d) is where the round's local work began. Returns the
  /// mean loss over the examples before the step.
  virtual double step(const model& learned, std::span<float> parameters,
                      std::span<const float> adopted, const batch& examples) = 0;
  /// The first step of a round: from `adopted` into `parameters`, whatever those hold.
  virtual double first_step(const model& learned, std::span<float> parameters,
                            std::span<const float> adopted, const batch& examples);
  /// Writes down or takes over its memory of `dimension` parameters.
  virtual void exchange(state& s, std::size_t dimension) = 0;

  /// For a device that takes the steps in its place: fills in the round's rates and the memory.
  virtual void describe(training_request& into) const = 0;
  /// Takes over the memory after those steps.
  virtual void continue_from(optimizer_memory memory) = 0;
};

/// Writes down or takes over what is empty before the first step and of length `dimension` after.
void exchange(state& s, std::vector<float>& memory, std::size_t dimension);
/// The same bytes of a tensor, which may be on a device.
void exchange(state& s, messages::tensor& memory, std::size_t dimension);

/// What takes the local steps of a strategy; none where it follows no gradients.
std::optional<starling::strategy::gradient> local_optimizer(
    const starling::strategy::options& options);
std::unique_ptr<update_rule> make_update_rule(const starling::strategy::gradient& options);
/// The batch size and the amount of work that the options ask for.
const starling::strategy::local_work& work_of(const starling::strategy::gradient& options);

}  // namespace starling::optimizers

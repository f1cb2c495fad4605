#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/gradient/shuffled_batches.hpp"
#include "optimizers/core/gradient/stepping_model.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/options.hpp"
#include "optimizers/strategy.hpp"

namespace starling::optimizers {

class learner_device;

/// The public size of the work, where the model samples its own batches and the learner has no
/// rows.
struct model_sampling {
  std::size_t steps_per_epoch = 0;  ///< 0: the learner takes batches from its examples.
  std::size_t expected_batch = 0;
};

/// What is added to each gradient: `tilt + pull · parameters`.
struct gradient_correction {
  messages::tensor tilt{};  ///< Shape: d; empty: nothing is added.
  float pull = 0;
};

/// What one learner learns, from what, and from where on.
struct learning_task {
  std::shared_ptr<const model> learned;
  shard examples;
  std::shared_ptr<const dataset> test;  ///< May be null: then `evaluate` gives NaN.
  messages::tensor start;               ///< Shape: d; shared by all nodes.
  model_sampling sampling{};
  /// What `learned` adds to its gradients at present, for a device; null: never anything.
  std::shared_ptr<const gradient_correction> correction{};
};

struct learner_options {
  messages::node_id node{};
  std::uint64_t seed = 0;             ///< Of the swarm; the node's own numbers derive from it.
  std::size_t test_examples_max = 0;  ///< `evaluate` takes the first so many; 0: all.
  side_by_side threads{};             ///< For micro-batches; none: one after the other.
  std::shared_ptr<learner_device> device{};  ///< Takes the steps; null: the processor does.
};

/// Works through batches of its shard from what it last adopted, and proposes where it arrives.
///
/// Memory:  the adopted parameters (shared with whoever made them), two positions per example, and
///          what the update rule keeps.
/// A shard without examples proposes what was adopted, with 0 samples.
/// Thread safety: none; one node calls it.
class gradient_learner final : public strategy {
 public:
  gradient_learner(std::unique_ptr<update_rule> rule, const starling::strategy::local_work& work,
                   learning_task task, const learner_options& options);

  /// The local steps or epochs of one round; the score is the mean training loss on the way.
  proposal propose(messages::round_number round) override;
  void adopt(const messages::combination& heard, messages::round_number round) override;
  void request_steps(messages::round_number round) override;
  [[nodiscard]] evaluation evaluate() const override;
  [[nodiscard]] messages::tensor parameters() const override { return adopted_; }
  [[nodiscard]] messages::sample_count worked() const override { return worked_; }
  bool exchange(state& s) override;

  /// Steps of a round.
  [[nodiscard]] std::size_t steps() const { return steps_; }
  void set_steps(std::size_t steps) { steps_ = steps; }

 private:
  struct device_part;
  struct local_result {
    messages::tensor parameters;
    double loss_total = 0;  ///< Over the examples.
    std::uint64_t examples = 0;
  };

  local_result step_on_processor();
  local_result step_on_device(messages::round_number round);
  /// Takes the rows from `batches`. The rule has begun the round.
  [[nodiscard]] training_request request_for(messages::round_number round,
                                             shuffled_batches& batches) const;

  std::unique_ptr<update_rule> rule_;
  std::shared_ptr<const model> learned_;
  stepping_model steps_on_;
  shard examples_;
  std::shared_ptr<const dataset> test_;
  std::size_t test_examples_;
  messages::tensor adopted_;
  shuffled_batches batches_;
  model_sampling sampling_;
  std::size_t steps_;  ///< Per round.
  messages::sample_count worked_;
  std::shared_ptr<const device_part> device_;  ///< Null on the processor.
};

/// The learner that the options name.
std::unique_ptr<strategy> make_learner(const starling::strategy::gradient& how, learning_task task,
                                       const learner_options& options);

/// The same, for whoever wraps it.
std::unique_ptr<gradient_learner> make_gradient_learner(const starling::strategy::gradient& how,
                                                        learning_task task,
                                                        const learner_options& options);

/// The common start of all nodes.
messages::tensor initial_parameters(const model& learned, std::uint64_t seed);

/// Loss and accuracy on the first `test_examples_max` examples of the test set; 0: on all.
evaluator test_evaluator(std::shared_ptr<const model> learned, std::shared_ptr<const dataset> test,
                         std::size_t test_examples_max = 0);

}  // namespace starling::optimizers

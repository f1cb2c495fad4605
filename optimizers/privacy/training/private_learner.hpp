#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/private_options.hpp"

namespace starling::optimizers {

class private_steps;

/// A setting that private training cannot work with.
struct private_rejection {
  std::string key;     ///< In the swarm file: "model", "strategy.class_weights".
  std::string reason;  ///< What is wrong, and what is accepted.
};

/// Returns why the numbers are out of range, if they are.
[[nodiscard]] std::optional<private_rejection> check_private_numbers(
    const private_options& privacy);

/// Returns why `learned` cannot be trained privately with these settings, if it cannot.
[[nodiscard]] std::optional<private_rejection> check_private_training(
    const model& learned, const starling::strategy::gradient& how, const private_options& privacy);

/// Returns why a round of `how` cannot be expressed as `proposal::exact`, which shared noise needs.
/// It can for one step of SGD without momentum, weight decay or other corrections.
[[nodiscard]] std::optional<private_rejection> check_shared_noise(
    const starling::strategy::options& how);

/// Returns the most steps that a private learner takes, and is charged for, in one round.
/// An epoch is 1 / `sample_rate` steps, rounded, whatever the number of rows.
[[nodiscard]] std::size_t private_steps_per_round(const starling::strategy::local_work& work,
                                                  double sample_rate);

/// Returns `integer_update::unit` of a round. Requires that `check_shared_noise` accepts `how`.
[[nodiscard]] double shared_noise_unit(const starling::strategy::gradient& how,
                                       const private_options& privacy,
                                       messages::round_number round);

using learner_maker =
    std::function<std::unique_ptr<strategy>(learning_task, const learner_options&)>;

/// Makes a learner with `make` whose every gradient is differentially private.
///
/// `make` receives a task without examples, and a model that draws its own batches and returns
/// noisy gradients. Whatever it builds on them is post-processing, so wrap the complete factory.
/// `strategy.batch` has no effect: the batch size follows from `sample_rate`.
///
/// Proposals have the declared `samples` and a `score` of 0, and `worked` counts expected batch
/// sizes. With `variance_share` below 1 they carry `exact`. Checkpoints hold no key and nothing
/// that depends on the rows, except through noisy gradients.
/// Errors: throws std::invalid_argument where `check_private_training` rejects the settings.
/// Paper:  Abadi et al., "Deep Learning with Differential Privacy", CCS 2016.
[[nodiscard]] std::unique_ptr<strategy> make_private_learner(
    const learner_maker& make, const starling::strategy::gradient& how, learning_task task,
    const learner_options& options, private_options privacy);

/// For a strategy that takes `steps` itself: its proposals and checkpoints are as described above.
[[nodiscard]] std::unique_ptr<strategy> with_public_figures(
    std::unique_ptr<strategy> inner, const std::shared_ptr<private_steps>& steps);

}  // namespace starling::optimizers

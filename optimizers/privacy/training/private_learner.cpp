#include "optimizers/privacy/training/private_learner.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <utility>
#include <variant>

#include "messages/assertion.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/integer_update.hpp"
#include "optimizers/core/gradient/learning_rate.hpp"
#include "optimizers/core/models/partial_model.hpp"
#include "optimizers/privacy/training/private_model.hpp"

namespace starling::optimizers {

namespace {

std::size_t private_steps_per_epoch(double sample_rate) {
  return static_cast<std::size_t>(std::max(1.0, std::round(1 / sample_rate)));
}

/// Replaces all that a learner reports about its rows by public values.
class private_learner final : public wrapping_strategy<> {
 public:
  using unit_of_round = std::function<double(messages::round_number)>;
  /// `unit`: empty unless the noise is shared.
  private_learner(std::unique_ptr<strategy> inner, std::shared_ptr<private_steps> noisy,
                  messages::sample_count declared, unit_of_round unit)
      : wrapping_strategy(std::move(inner)),
        noisy_(std::move(noisy)),
        declared_(declared),
        unit_(std::move(unit)) {}

  proposal propose(messages::round_number round) override {
    const std::uint64_t steps_before = noisy_->taken();
    proposal out = inner_->propose(round);
    out.samples = declared_;
    out.score = 0;
    out.withheld = out.withheld || noisy_->exhausted();
    if (!unit_ || out.withheld) return out;
    STARLING_ASSERT(noisy_->taken() == steps_before + 1,
                    "shared noise needs exactly one step for each update");
    out.exact = std::make_shared<const integer_update>(
        integer_update{noisy_->take_integers(), unit_(round)});
    return out;
  }
  bool exchange(state& s) override {
    noisy_->exchange(s);
    return inner_->exchange(s);
  }

 private:
  std::shared_ptr<private_steps> noisy_;
  messages::sample_count declared_;
  unit_of_round unit_;
};

std::optional<private_rejection> check_batch_statistics(const model& learned) {
  if (const auto* part = dynamic_cast<const partial_model*>(&learned)) {
    return check_batch_statistics(part->whole());  // frozen layers mix examples as well
  }
  for (const auto& block : learned.layout()) {
    if (!block.observed) continue;
    return private_rejection{"model", "'" + block.name +
                                          "' holds batch statistics, which mix examples and get no "
                                          "noise: replace batch_norm by group_norm"};
  }
  return std::nullopt;
}

}  // namespace

std::optional<private_rejection> check_private_numbers(const private_options& privacy) {
  if (!(privacy.clip >= 1e-6 && privacy.clip <= 1e6)) {
    return private_rejection{"privacy.clip", "it must be from 1e-6 to 1e6"};
  }
  if (!(privacy.sample_rate >= 1e-9 && privacy.sample_rate <= 1)) {
    return private_rejection{"privacy.sample_rate", "it must be from 1e-9 to 1"};
  }
  if (privacy.samples.value == 0) {
    return private_rejection{"privacy.rows", "a node must declare at least one row"};
  }
  if (privacy.expected_batch() > private_batch_max) {
    return private_rejection{"privacy.sample_rate",
                             "it gives batches of more than 250,000 rows, whose float32 sums are "
                             "too coarse for the guarantee: lower it"};
  }
  if (!(privacy.variance_share >= 1e-6 && privacy.variance_share <= 1)) {
    return private_rejection{"privacy.shared_noise",
                             "a node's share of the variance must be from 1e-6 to 1"};
  }
  return std::nullopt;
}

std::optional<private_rejection> check_private_training(const model& learned,
                                                        const starling::strategy::gradient& how,
                                                        const private_options& privacy) {
  if (auto why = check_private_numbers(privacy)) return why;
  if (auto why = check_batch_statistics(learned)) return why;
  if (work_of(how).class_weights.balanced) {
    return private_rejection{"strategy.class_weights",
                             "balanced weights come from the class counts, which are private: "
                             "give each class's weight"};
  }
  if (const auto grid = private_noise_grid(privacy, learned.dimension()); !grid) {
    return private_rejection{"privacy.noise_multiplier", grid.error()};
  }
  if (privacy.variance_share >= 1) return std::nullopt;
  return std::visit([](const auto& one) { return check_shared_noise(one); }, how);
}

std::optional<private_rejection> check_shared_noise(const starling::strategy::options& how) {
  const auto* plain = std::get_if<starling::strategy::sgd>(&how);
  if (plain == nullptr) {
    return private_rejection{"strategy.kind",
                             "shared noise needs sgd; put other optimizers in the server step"};
  }
  const auto& work = plain->work;
  const std::pair<bool, const char*> excluded[] = {
      {work.local_steps != 1, "local_steps"},         {work.local_epochs != 0, "local_epochs"},
      {work.local_steps_max != 0, "local_steps_max"}, {plain->momentum != 0, "momentum"},
      {plain->weight_decay != 0, "weight_decay"},     {work.clip != 0, "clip"},
      {!work.personal.empty(), "personal"},           {work.ditto != 0, "ditto"}};
  for (const auto& [is_set, name] : excluded) {
    if (!is_set) continue;
    return private_rejection{std::string("strategy.") + name,
                             "with shared noise a round is one plain step of sgd: set local_steps "
                             "to 1, and leave out local_epochs, local_steps_max, momentum, "
                             "weight_decay, clip, personal and ditto"};
  }
  return std::nullopt;
}

std::size_t private_steps_per_round(const starling::strategy::local_work& work,
                                    double sample_rate) {
  const std::size_t planned = work.local_epochs > 0
                                  ? work.local_epochs * private_steps_per_epoch(sample_rate)
                                  : work.local_steps;
  return std::max(planned, work.local_steps_max) + (work.ditto != 0 ? planned : 0);
}

double shared_noise_unit(const starling::strategy::gradient& how, const private_options& privacy,
                         messages::round_number round) {
  const auto* plain = std::get_if<starling::strategy::sgd>(&how);
  const auto grid = private_noise_grid(privacy, 0);  // the spacing does not depend on the model
  if (plain == nullptr || !grid) throw std::invalid_argument("these settings share no noise");
  const float rate = learning_rate(round, plain->learning_rate, plain->work.schedule);
  return -static_cast<double>(rate) * grid->spacing / privacy.expected_batch();
}

std::unique_ptr<strategy> make_private_learner(const learner_maker& make,
                                               const starling::strategy::gradient& how,
                                               learning_task task, const learner_options& options,
                                               private_options privacy) {
  if (const auto why = check_private_training(*task.learned, how, privacy)) {
    throw std::invalid_argument(why->key + ": " + why->reason);
  }
  private_learner::unit_of_round unit;
  if (privacy.variance_share < 1) {
    private_options known = privacy;
    known.key = {};
    unit = [how, known](messages::round_number round) {
      return shared_noise_unit(how, known, round);
    };
  }
  const messages::sample_count declared = privacy.samples;
  task.sampling = {private_steps_per_epoch(privacy.sample_rate),
                   static_cast<std::size_t>(std::max(1.0, std::round(privacy.expected_batch())))};
  const auto& work = work_of(how);
  const std::size_t steps = private_steps_per_round(work, privacy.sample_rate);
  const auto noisy = std::make_shared<private_model>(
      task.learned, std::exchange(task.examples, {std::make_shared<const dataset>(), {}}),
      private_model::options{.privacy = std::move(privacy),
                             .steps_per_charge = std::max<std::size_t>(1, steps),
                             .micro_batches = work.micro_batches,
                             .threads = options.threads});
  task.learned = noisy;
  return std::make_unique<private_learner>(make(std::move(task), options),
                                           std::shared_ptr<private_steps>(noisy, &noisy->steps()),
                                           declared, std::move(unit));
}

std::unique_ptr<strategy> with_public_figures(std::unique_ptr<strategy> inner,
                                              const std::shared_ptr<private_steps>& steps) {
  return std::make_unique<private_learner>(std::move(inner), steps, steps->options().samples,
                                           nullptr);
}

}  // namespace starling::optimizers

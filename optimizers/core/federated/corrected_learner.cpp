#include "optimizers/core/federated/corrected_learner.hpp"

#include <algorithm>

#include "messages/assertion.hpp"
#include "optimizers/core/federated/tilted_model.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/learning_rate.hpp"

namespace starling::optimizers {

namespace {

using messages::round_number;
using messages::tensor;

/// Calls take(i) for each parameter that follows the loss.
void each_learned(const model& of, auto take) {
  for (const auto& block : of.layout()) {
    const std::size_t end = block.observed ? 0 : block.offset + block.size();
    for (std::size_t i = block.offset; i < end; ++i) take(i);
  }
}

/// A learner with a variate of its own, and the swarm's behind the model.
class variate_learner : public wrapping_strategy<gradient_learner> {
 public:
  variate_learner(const starling::strategy::gradient& how, learning_task task,
                  const learner_options& options, variate_options shared)
      : wrapping_strategy(nullptr),
        tilted_(tilted_model::wrap(task)),
        adopted_(std::move(shared.start)),
        drawn_(shared.drawn) {
    inner_ = make_gradient_learner(how, std::move(task), options);
  }

  proposal propose(round_number round) final {
    const std::size_t d = tilted_->dimension();
    const terms t = terms_of(round);
    const auto x = adopted_.values().first(d);
    const auto joint = adopted_.values().subspan(d);
    tilted_->set(tilt_for(t));
    proposal out = inner_->propose(round);
    tilted_->set({});
    out.base = adopted_;
    out.parameters = with_variate(out.parameters);
    const auto y = out.parameters.mutate();
    each_learned(*tilted_, [&](std::size_t i) {
      const float replaced = t.sums && drawn_ < 1 ? own_[i] : joint[i];
      own_[i] += t.learns * (y[i] - x[i]) - t.joint * joint[i];
      y[d + i] = joint[i] + drawn_ * (own_[i] - replaced);
      y[i] += t.ahead * y[d + i];
    });
    return out;
  }
  void request_steps(round_number round) final {
    tilted_->set(tilt_for(terms_of(round)));
    inner_->request_steps(round);
    tilted_->set({});
  }
  void adopt(const messages::combination& heard, round_number round) final {
    const std::size_t d = tilted_->dimension();
    STARLING_ASSERT(heard.parameters.size() == 2 * d, "the combination has no variate");
    adopted_ = heard.parameters;
    go_on_from(*inner_, tensor(adopted_.values().first(d)), round);
  }
  [[nodiscard]] tensor parameters() const final { return adopted_; }
  bool exchange(state& s) final {
    s.exchange(adopted_.mutate());
    optimizers::exchange(s, own_, tilted_->dimension());
    return inner_->exchange(s);
  }

 protected:
  /// With u its own variate and c the swarm's: gradients get tilt · (u − joint · c) added; then u
  /// grows by learns · (y − x) − joint · c, and the model that is proposed by ahead · c.
  struct terms {
    float tilt, joint, learns, ahead;
    /// Where some members are drawn, c adds up the changes of their u. Else it is a moving average,
    /// which forgets lies but is too noisy to be added to a model.
    bool sums = false;
  };
  [[nodiscard]] virtual terms terms_of(round_number round) const = 0;

 private:
  [[nodiscard]] tensor tilt_for(const terms& t) {
    const std::size_t d = tilted_->dimension();
    own_.resize(d);
    auto tilt = tensor::uninitialised(d);
    std::ranges::transform(adopted_.values().subspan(d), own_, tilt.mutate().begin(),
                           [t](float c, float own) { return t.tilt * (own - t.joint * c); });
    return tilt;
  }

  std::shared_ptr<tilted_model> tilted_;
  tensor adopted_;
  float drawn_;
  std::vector<float> own_;
};

/// Variates are held as −learning_rate · local_steps times the paper's.
class scaffold_learner final : public variate_learner {
 public:
  scaffold_learner(const starling::strategy::sgd& how, learning_task task,
                   const learner_options& options, variate_options shared)
      : variate_learner(how, std::move(task), options, std::move(shared)),
        rate_(how.learning_rate),
        unit_(rate_ * static_cast<float>(how.work.local_steps)),
        schedule_(how.work.schedule) {}

 private:
  [[nodiscard]] terms terms_of(round_number round) const override {
    const float way = learning_rate(round, rate_, schedule_) * static_cast<float>(inner_->steps());
    if (way == 0) return {};
    return {.tilt = 1 / unit_, .joint = 1, .learns = unit_ / way, .ahead = 0};
  }

  float rate_, unit_;
  starling::strategy::rate_schedule schedule_;
};

/// Variates are held as −1 / α times the paper's.
class feddyn_learner final : public variate_learner {
 public:
  feddyn_learner(const starling::strategy::fedprox& how, learning_task task,
                 const learner_options& options, variate_options shared)
      : variate_learner(how, std::move(task), options, std::move(shared)), alpha_(how.mu) {}

 private:
  [[nodiscard]] terms terms_of(round_number /*round*/) const override {
    return {.tilt = alpha_, .joint = 0, .learns = 1, .ahead = 1, .sums = true};
  }

  float alpha_;
};

class fednova_learner final : public wrapping_strategy<gradient_learner> {
 public:
  fednova_learner(const starling::strategy::sgd& how, const learning_task& task,
                  const learner_options& options)
      : wrapping_strategy(make_gradient_learner(how, task, options)),
        learned_(task.learned),
        factor_(static_cast<float>(how.work.local_steps) /
                static_cast<float>(std::max<std::size_t>(1, inner_->steps()))) {}

  proposal propose(round_number round) override {
    proposal out = inner_->propose(round);
    each_learned(*learned_, [this, x = out.base.values(), y = out.parameters.mutate()](
                                std::size_t i) { y[i] = x[i] + factor_ * (y[i] - x[i]); });
    return out;
  }

 private:
  std::shared_ptr<const model> learned_;
  float factor_;
};

}  // namespace

tensor with_variate(const tensor& model) {
  tensor both(2 * model.size());
  std::ranges::copy(model.values(), both.mutate().begin());
  return both;
}

std::unique_ptr<strategy> make_scaffold(const starling::strategy::sgd& how, learning_task task,
                                        const learner_options& options, variate_options shared) {
  return std::make_unique<scaffold_learner>(how, std::move(task), options, std::move(shared));
}

std::unique_ptr<strategy> make_feddyn(const starling::strategy::fedprox& how, learning_task task,
                                      const learner_options& options, variate_options shared) {
  return std::make_unique<feddyn_learner>(how, std::move(task), options, std::move(shared));
}

std::unique_ptr<strategy> make_fednova(const starling::strategy::sgd& how,
                                       const learning_task& task, const learner_options& options) {
  return std::make_unique<fednova_learner>(how, task, options);
}

}  // namespace starling::optimizers

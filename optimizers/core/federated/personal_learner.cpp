#include "optimizers/core/federated/personal_learner.hpp"

#include "messages/assertion.hpp"
#include "optimizers/core/federated/tilted_model.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"

namespace starling::optimizers {

namespace {

using messages::round_number;
using messages::tensor;

class personal_layers final : public wrapping_strategy<> {
 public:
  personal_layers(std::unique_ptr<strategy> whole, std::shared_ptr<const partial_model> shared,
                  tensor start, personal_sink show)
      : wrapping_strategy(std::move(whole)),
        shared_(std::move(shared)),
        adopted_(std::move(start)),
        show_(std::move(show)) {}

  proposal propose(round_number round) override {
    proposal out = inner_->propose(round);
    // An update that the swarm will reject must not spoil the personal layers for good.
    const auto kept = out.parameters.all_finite() ? out.parameters : inner_->parameters();
    show_(kept);
    go_on_from(*inner_, shared_->with_part(kept, adopted_), round);
    out.parameters = shared_->part_of(out.parameters);
    out.base = adopted_;
    return out;
  }
  void adopt(const messages::combination& heard, round_number round) override {
    STARLING_ASSERT(heard.parameters.size() == adopted_.size(),
                    "the combination has another number of parameters than travel");
    adopted_ = heard.parameters;
    go_on_from(*inner_, shared_->with_part(inner_->parameters(), adopted_), round);
  }
  [[nodiscard]] tensor parameters() const override { return adopted_; }
  bool exchange(state& s) override {
    const bool can = inner_->exchange(s);
    if (!s.reading()) return can;
    adopted_ = shared_->part_of(inner_->parameters());
    if (worked().value > 0) show_(inner_->parameters());
    return can;
  }

 private:
  std::shared_ptr<const partial_model> shared_;
  tensor adopted_;
  personal_sink show_;
};

class ditto_learner final : public wrapping_strategy<> {
 public:
  ditto_learner(std::unique_ptr<strategy> joint, const starling::strategy::gradient& how,
                learning_task task, const learner_options& options, personal_sink show)
      : wrapping_strategy(std::move(joint)),
        tilted_(tilted_model::wrap(task)),
        pull_(work_of(how).ditto),
        show_(std::move(show)) {
    own_ = make_learner(how, std::move(task), options);
  }

  proposal propose(round_number round) override {
    pull_to_joint_model();
    go_on_from(*own_, own_->propose(round).parameters, round);
    tilted_->set({});
    show_(own_->parameters());
    return inner_->propose(round);
  }
  void request_steps(round_number round) override {
    pull_to_joint_model();
    own_->request_steps(round);
    tilted_->set({});
    inner_->request_steps(round);
  }
  [[nodiscard]] messages::sample_count worked() const override {
    return {inner_->worked().value + own_->worked().value};
  }
  bool exchange(state& s) override {
    own_->exchange(s);
    if (s.reading() && own_->worked().value > 0) show_(own_->parameters());
    return inner_->exchange(s);
  }

 private:
  void pull_to_joint_model() {
    tensor tilt(inner_->parameters().values().first(tilted_->dimension()));
    for (float& w : tilt.mutate()) w *= -pull_;
    tilted_->set(std::move(tilt), pull_);
  }

  std::shared_ptr<tilted_model> tilted_;
  float pull_;
  personal_sink show_;
  std::unique_ptr<strategy> own_;
};

}  // namespace

std::unique_ptr<strategy> with_personal_layers(std::unique_ptr<strategy> whole,
                                               std::shared_ptr<const partial_model> shared,
                                               tensor start, personal_sink show) {
  return std::make_unique<personal_layers>(std::move(whole), std::move(shared), std::move(start),
                                           std::move(show));
}

std::unique_ptr<strategy> with_ditto(std::unique_ptr<strategy> joint,
                                     const starling::strategy::gradient& how, learning_task task,
                                     const learner_options& options, personal_sink show) {
  return std::make_unique<ditto_learner>(std::move(joint), how, std::move(task), options,
                                         std::move(show));
}

}  // namespace starling::optimizers

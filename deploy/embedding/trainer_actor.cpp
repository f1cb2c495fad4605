#include <cmath>
#include <stdexcept>
#include <utility>

#include <caf/scoped_actor.hpp>

#include "deploy/embedding/swarm_actor.hpp"

namespace starling {

namespace {

/// A node's strategy that asks an actor, and blocks one of the swarm's threads meanwhile.
class actor_member final : public optimizers::external_member {
 public:
  actor_member(trainer_actor trainer, messages::node_id node, messages::tensor model,
               std::chrono::milliseconds timeout)
      : trainer_(std::move(trainer)), node_(node), model_(std::move(model)), timeout_(timeout) {
    if (!trainer_) throw std::invalid_argument("the node's trainer is a null handle");
  }

  optimizers::proposal propose(messages::round_number round) override {
    auto answer = ask<fit_result>(trainer_request::fit{node_, {round.value, model_}});
    last_fit_ = std::move(answer.measured);
    worked_ += last_fit_.examples;
    const double loss = last_fit_.value_of("loss");
    return {.parameters = std::move(answer.parameters),
            .base = model_,
            .samples = last_fit_.examples,
            .score = std::isfinite(loss) ? loss : 0};
  }
  void adopt(const messages::combination& heard, messages::round_number /*round*/) override {
    model_ = heard.parameters;
  }
  [[nodiscard]] optimizers::measurement measure(const messages::tensor& model,
                                                messages::round_number round) const override {
    return ask<optimizers::measurement>(trainer_request::evaluate{node_, {round.value, model}});
  }
  [[nodiscard]] optimizers::measurement last_fit() const override { return last_fit_; }
  [[nodiscard]] messages::tensor parameters() const override { return model_; }
  [[nodiscard]] messages::sample_count worked() const override { return worked_; }
  bool exchange(optimizers::state& s) override {
    s.exchange(model_.mutate());
    s.exchange(worked_.value);
    return true;
  }

 private:
  template <class Answer, class Request>
  Answer ask(Request request) const {
    auto& system = trainer_.home_system();
    const caf::scoped_actor self(system);
    Answer answer;
    caf::error failure;
    self->request(trainer_, timeout_, std::move(request))
        .receive([&](Answer& given) { answer = std::move(given); },
                 [&](caf::error& error) { failure = std::move(error); });
    if (failure) throw std::runtime_error("the trainer has failed: " + system.render(failure));
    return answer;
  }

  trainer_actor trainer_;
  messages::node_id node_;
  messages::tensor model_;
  std::chrono::milliseconds timeout_;
  optimizers::measurement last_fit_;
  messages::sample_count worked_;
};

}  // namespace

external_trainers actor_trainers(std::function<trainer_actor(messages::node_id)> trainer_of,
                                 const messages::tensor& initial,
                                 std::chrono::milliseconds timeout) {
  if (initial.empty() || initial.precision() != messages::precision::float32)
    throw invalid_swarm("model", "the initial model must hold at least one number, as float32");
  const auto make = [trainer_of = std::move(trainer_of), initial, timeout](messages::node_id node) {
    return std::make_unique<actor_member>(trainer_of(node), node, initial, timeout);
  };
  return {.make = make, .initial = initial};
}

}  // namespace starling

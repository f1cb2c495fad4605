#include "actors/core/task/round_stages.hpp"

#include "optimizers/core/federated/wrapping_strategy.hpp"

namespace starling::actors {

namespace {

class staged_strategy final : public optimizers::wrapping_strategy<> {
 public:
  staged_strategy(std::unique_ptr<optimizers::strategy> inner, std::unique_ptr<round_stage> stage)
      : wrapping_strategy(std::move(inner)), stage_(std::move(stage)) {}

  optimizers::proposal propose(messages::round_number round) override {
    auto made = inner_->propose(round);
    if (made.withheld) return made;
    const auto start = made.base.empty() ? inner_->parameters() : made.base;
    if (made.parameters.precision() != messages::precision::float32 ||
        made.parameters.size() != start.size()) {
      throw std::runtime_error("a round stage needs float32 updates of the model's size");
    }
    stage_->process(round, start.values(), made.parameters.mutate());
    return made;
  }

  bool exchange(optimizers::state& saved) override {
    stage_->exchange(saved);
    return inner_->exchange(saved);
  }

 private:
  std::unique_ptr<round_stage> stage_;
};

/// The setting with which something other than the trained model is sent; null if there is none.
const char* key_against_stages(const plan& run) {
  if (run.objective || run.has_variate) return "strategy.kind";
  if (run.options.privacy.shared_noise) return "privacy.shared_noise";
  return nullptr;
}

}  // namespace

void add_round_stages(plan& run, const plug_ins& own) {
  for (const auto& make : own.stages) {
    if (const char* key = key_against_stages(run)) {
      throw invalid_swarm(key,
                          "with this setting, nodes send no plain model that a round stage could "
                          "change\nhint: change it, or disable the module");
    }
    run.strategies = [make, inner = std::move(run.strategies)](messages::node_id node) {
      return std::make_unique<staged_strategy>(inner(node), make(node));
    };
  }
}

}  // namespace starling::actors

#include "actors/core/task/round_stages.hpp"

#include "optimizers/core/federated/wrapping_strategy.hpp"

namespace starling::actors {

namespace {

class staged_strategy final : public optimizers::wrapping_strategy<> {
 public:
  staged_strategy(std::unique_ptr<optimizers::strategy> inner, std::unique_ptr<round_stage> stage,
                  std::function<std::unique_ptr<round_stage>()> make_another)
      : wrapping_strategy(std::move(inner)),
        stage_(std::move(stage)),
        make_another_(std::move(make_another)) {}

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
    if (!saved.reading()) require_restorable();
    stage_->exchange(saved);
    return inner_->exchange(saved);
  }

 private:
  /// Otherwise the fault would show only when a checkpoint is needed.
  void require_restorable() const {
    optimizers::state written;
    stage_->exchange(written);
    optimizers::state read(written.written());
    make_another_()->exchange(read);
    if (!read.broken()) return;
    throw std::runtime_error(
        "a new round stage cannot restore what this one saves: exchange the size of a vector, and "
        "resize it, before its elements");
  }

  std::unique_ptr<round_stage> stage_;
  std::function<std::unique_ptr<round_stage>()> make_another_;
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
    run.strategies = [make, inner = std::move(run.strategies)](
                         messages::node_id node) -> std::unique_ptr<optimizers::strategy> {
      auto stage = make(node);
      if (!stage) return inner(node);
      return std::make_unique<staged_strategy>(inner(node), std::move(stage),
                                               [make, node] { return make(node); });
    };
  }
}

}  // namespace starling::actors

#include <doctest/doctest.h>

#include "actors/core/swarm/prepare.hpp"

using namespace starling;

namespace {

struct unsized_memory final : actors::round_stage {
  std::vector<float> last;
  void process(messages::round_number, std::span<const float>, std::span<float> update) override {
    last.assign(update.begin(), update.end());
  }
  void exchange(optimizers::state& saved) override { saved.exchange(last); }
};

}  // namespace

TEST_CASE("a node may have no stage, and a stage that could not resume fails when it saves") {
  swarm_options options;
  options.data = dataset::digits{.samples = 100};
  actors::plug_ins own;
  own.stages = {[](messages::node_id node) {
    return node.value == 0 ? nullptr : std::make_unique<unsized_memory>();
  }};
  const auto ready = actors::prepare(options, own);
  const auto saves = [&](messages::node_id node) {
    const auto member = ready.run.strategies(node);
    static_cast<void>(member->propose({1}));
    optimizers::state saved;
    return member->exchange(saved);
  };
  CHECK(saves({0}));
  CHECK_THROWS_AS(saves({1}), std::runtime_error);
}

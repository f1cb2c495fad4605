#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "actors/core/plan/swarm_options.hpp"
#include "aggregation/attacks/attack.hpp"
#include "messages/types/change_mark.hpp"
#include "messages/types/random.hpp"
#include "optimizers/strategy.hpp"

namespace starling::actors {

/// One of the adversaries of a swarm.
struct conspirator {
  messages::node_id self;
  std::size_t nodes = 1;        ///< Of the swarm, adversaries included.
  std::size_t adversaries = 1;  ///< Of the swarm.
  std::uint64_t seed = 0;       ///< Of the swarm.

  std::optional<std::size_t> place{};  ///< See `place_among_nodes`; none: its number.
  messages::round_number from_round{};

  static conspirator of(const swarm_options& options, messages::node_id node) {
    return {node,
            options.nodes,
            options.adversaries.count,
            options.seed,
            place_among_nodes(options, node),
            options.adversaries.from_round};
  }

  /// What it knows in `round` before it looks at any proposal. `attack`: the name of what it does.
  [[nodiscard]] aggregation::knowledge begin(messages::round_number round,
                                             std::string_view attack) const {
    aggregation::knowledge known;
    known.self = self;
    known.round = round;
    known.seed = messages::substream(messages::substream(seed, "adversary", self.value), attack,
                                     round.value);
    known.collusion_seed = messages::substream(seed, "collusion", round.value);
    known.adversaries = adversaries;
    known.colluder = place.value_or(self.value) + adversaries - nodes;
    known.nodes = nodes;
    return known;
  }
};

/// Without a change mark, the mean would ignore a forged value, and the attack would seem harmless.
inline void mark_forged_values(messages::tensor& forged, const messages::tensor& honest) {
  const auto values = forged.mutate();
  for (std::size_t i = 0; i < values.size() && i < honest.size(); ++i) {
    if (std::isfinite(values[i]) && values[i] != honest.values()[i])
      values[i] = messages::with_change_mark(values[i], true);
  }
}

/// A node that lies for itself: any strategy, with what it tells forged by an attack, or kept back
/// where the attack is silence. It adopts like any other.
class adversary final : public optimizers::strategy {
 public:
  adversary(std::unique_ptr<optimizers::strategy> honest,
            std::shared_ptr<const aggregation::attack> how, const conspirator& self,
            bool marks_changes = false)
      : honest_(std::move(honest)),
        how_(std::move(how)),
        self_(self),
        marks_changes_(marks_changes) {}

  optimizers::proposal propose(messages::round_number round) override {
    auto proposed = honest_->propose(round);
    if (round < self_.from_round) return proposed;
    auto known = self_.begin(round, how_->name());
    known.honest = proposed.parameters;
    known.base = proposed.base;
    auto forged = how_->forge(known);
    if (forged && marks_changes_) mark_forged_values(*forged, known.honest);
    proposed.withheld = !forged;
    if (forged) proposed.parameters = *std::move(forged);
    proposed.score = how_->claim(proposed.score);
    return proposed;
  }
  void adopt(const messages::combination& heard, messages::round_number round) override {
    honest_->adopt(heard, round);
  }
  void work_ahead() override { honest_->work_ahead(); }
  void request_steps(messages::round_number round) override { honest_->request_steps(round); }
  [[nodiscard]] optimizers::evaluation evaluate() const override { return honest_->evaluate(); }
  [[nodiscard]] messages::tensor parameters() const override { return honest_->parameters(); }
  [[nodiscard]] messages::tensor local_model() const override { return honest_->local_model(); }
  [[nodiscard]] messages::sample_count worked() const override { return honest_->worked(); }
  std::size_t positions(std::span<double> points) const override {
    return honest_->positions(points);
  }
  bool exchange(optimizers::state& s) override { return honest_->exchange(s); }

 private:
  std::unique_ptr<optimizers::strategy> honest_;
  std::shared_ptr<const aggregation::attack> how_;
  conspirator self_;
  bool marks_changes_;
};

}  // namespace starling::actors

#include "actors/privacy/noise_plan.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <variant>

#include "actors/core/plan/plug_ins.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"
#include "optimizers/privacy/training/private_learner.hpp"

namespace starling::actors {

namespace {

/// The standard deviation of a row count, in rows. All planned counts together then raise the
/// noise of training by less than one per cent.
double row_count_deviation(double epsilon) {
  return std::clamp(60 / epsilon, 10.0, 100'000.0);
}

}  // namespace

std::uint64_t busiest_node_rounds(const swarm_options& options, const node_groups* groups) {
  const auto& rounds = options.rounds;
  const auto& privacy = options.privacy;
  // Hosts of all releases must derive the same shared noise.
  const bool fixed =
      privacy.noise_multiplier > 0 || (privacy.shared_noise && !options.hosts.list.empty());
  constexpr std::uint64_t counted_rounds_max = 1'000'000;
  if (fixed || !privacy.protects_rows() || rounds.max > counted_rounds_max) return rounds.max;
  const round_roster roster(options, options.population, groups);
  if (rounds.mode == round_mode::asynchronous &&
      std::holds_alternative<starling::topology::star>(options.topology)) {
    const auto nodes = options.nodes - roster.observers();
    const auto updates = rounds.max * (rounds.fedbuff ? 1 : rounds.buffer);
    return std::min(rounds.max, (updates + nodes - 1) / nodes + 1);  // one is under way at the end
  }
  if (rounds.sample >= 1) return rounds.max;
  std::vector<std::uint64_t> drawn(options.nodes);
  for (std::uint64_t r = 1; r <= rounds.max; ++r) {
    for (const auto node : roster.all_drawn({r})) ++drawn[node.value];
  }
  return std::max<std::uint64_t>(1, std::ranges::max(drawn));
}

noise_plan plan_noise(const swarm_options& options, std::uint64_t rounds) {
  const auto& privacy = options.privacy;
  noise_plan planned{.round = {privacy.noise_multiplier, 1, 1},
                     .row_count = {},
                     .rounds = rounds > 0 ? rounds : options.rounds.max};
  const auto how = optimizers::local_optimizer(options.strategy);
  if (privacy.protects_rows() && how) {
    planned.round.sample_rate = privacy.sample_rate;
    planned.round.steps =
        optimizers::private_steps_per_round(optimizers::work_of(*how), privacy.sample_rate);
    if (privacy.rows == 0) planned.row_count = {row_count_deviation(privacy.epsilon), 1, 1};
  }
  if (planned.round.steps >
      optimizers::privacy_steps_max / std::max<std::uint64_t>(options.rounds.max, 1)) {
    throw invalid_swarm("rounds.max", "a private run may take at most " +
                                          std::to_string(optimizers::privacy_steps_max) + " steps");
  }
  if (privacy.noise_multiplier > 0) return planned;
  std::array counts{planned.row_count};
  counts[0].steps *= planned_row_counts;
  const auto noise = optimizers::noise_for_budget(
      {privacy.epsilon, privacy.delta},
      {planned.round.sample_rate, planned.round.steps * planned.rounds},
      optimizers::merge_steps(counts));
  if (!noise) throw invalid_swarm("privacy.epsilon", noise.error());
  planned.round.noise = *noise;
  return planned;
}

}  // namespace starling::actors

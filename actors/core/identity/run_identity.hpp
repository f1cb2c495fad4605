#pragma once

#include <string>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Whether all hosts must end with the same model: in a star, a hierarchy or a mesh, unless the
/// nodes keep personal layers or search for points.
bool has_one_model(const plan& run);

/// Whether `strategy.personal` names any layers.
bool keeps_personal_layers(const swarm_options& options);

/// Whether hosts that agree on a model send each other those of their nodes. Where all nodes get
/// one aggregate, which alone may hold all the noise, the hosts only compare its hash.
bool combines_node_models(const plan& run);

/// Whether hosts that agree on a model tell each other their figures of it, and their counts of
/// held-out examples. With personal layers, no site uses that model as it is.
bool pools_final_figures(const plan& run);

/// Whether a goal or `rounds.patience` may end the run.
bool may_stop_early(const round_options& rounds);

/// 32 hexadecimal digits.
std::string run_id_of(const std::string& settings, const std::string& nonce);

/// "median, byzantine 1" for the rule of `round`.
std::string rule_text(const plan& run, messages::round_number round);

/// Names a run up to its end, so a run that is extended has another label.
[[nodiscard]] inline std::string run_label(const std::string& run_id, std::uint64_t rounds_max) {
  return run_id + ' ' + std::to_string(rounds_max);
}

}  // namespace starling::actors

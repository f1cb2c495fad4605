#include "actors/core/identity/run_identity.hpp"

#include <span>
#include <variant>

#include "actors/core/identity/agreement_message.hpp"

namespace starling::actors {

bool keeps_personal_layers(const swarm_options& options) {
  const auto keeps_layers = [](const auto& how) {
    if constexpr (requires { how.work.personal; }) return !how.work.personal.empty();
    if constexpr (requires { how.personal; }) return !how.personal.empty();
    return false;
  };
  return std::visit(keeps_layers, options.strategy);
}

bool has_one_model(const plan& run) {
  if (run.search) return true;
  return (run.graph->aggregators() > 0 || run.graph->kind() == "mesh") && !run.best_wins() &&
         !run.split && !keeps_personal_layers(run.options);
}

bool combines_node_models(const plan& run) {
  // Member privacy needs a tree, and shared noise needs masks.
  return !has_one_model(run) && !run.best_wins() && run.graph->aggregators() == 0 &&
         !run.options.secure_aggregation.enabled;
}

bool pools_final_figures(const plan& run) {
  const auto& o = run.options;
  return !o.privacy.hides_test_set() && !run.best_wins() && !keeps_personal_layers(o) &&
         !(run.agreement && run.agreement->in_federation);
}

bool may_stop_early(const round_options& rounds) {
  return rounds.patience > 0 || rounds.until_accuracy > 0 || rounds.until_loss_below != 0 ||
         rounds.until_return;
}

std::string run_id_of(const std::string& settings, const std::string& nonce) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(settings)));
  hash.add(std::as_bytes(std::span(nonce)));
  return hash.hex().substr(0, 32);
}

std::string rule_text(const plan& run, messages::round_number round) {
  const auto rule = run.live.rules->at(round);
  const auto f = rule->defends ? rule->byzantine(run.graph->nodes() / run.options.split.parts) : 0;
  return f == 0 ? rule->name : rule->name + ", byzantine " + std::to_string(f);
}

}  // namespace starling::actors

// What a host contributes to the swarm's model and its figures: `hosts.agree_on_model`.

#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/plan/host_services.hpp"
#include "actors/core/swarm/monitor/progress.hpp"

namespace starling::actors {

bool progress::shares_node_models() const {
  return agreement_ && agrees_on_model(*plan_) && combines_node_models(*plan_);
}

void progress::offer_node_models(const messages::tensor& own) {
  auto models = best_.model.empty() ? node_models_ : best_.node_models;
  if (models.empty() && !own.empty()) {  // the starting model, or a checkpoint's
    models.assign(plan_->nodes_here(), own);
    if (models.size() > 1 && own != plan_->model_in(plan_->initial))
      result_.warn(run_cause::result_warning,
                   "the checkpoint has only the mean of this host's models in the result's round, "
                   "so that stands for each of its nodes in the swarm's model");
  }
  agreement_->offer_node_models(models);
}

messages::tensor progress::model_to_evaluate() const {
  return agreement_ ? agreement_->model_to_evaluate() : messages::tensor();
}

void progress::evaluate_agreed_model(messages::time_point now) {
  // A stop has ended the scripts, and must not wait for the code of other members.
  const bool can_evaluate = plan_->evaluate || stopped_by_ != stop_reason::interrupted;
  if (!pools_final_figures(*plan_) || !can_evaluate) return agreement_->share_figures({}, now);
  if (plan_->evaluate_on_test) {
    const auto own = plan_->evaluate_on_test(model_to_evaluate());
    return agreement_->share_figures({own.loss, own.accuracy, plan_->test_examples}, now);
  }
  const auto own = evaluate_model(model_to_evaluate(), result_.rounds);
  agreement_->share_figures({own.loss, own.accuracy, examples_to_share(own.loss, own.accuracy)},
                            now);
}

}  // namespace starling::actors

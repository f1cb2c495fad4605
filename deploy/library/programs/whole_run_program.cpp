#include <utility>

#include "actors/core/checkpoint/resume.hpp"
#include "actors/metrics/swarm_metrics_driver.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "deploy/library/own_host_driver.hpp"
#include "deploy/library/whole_run.hpp"
#include "deploy/modules/network/deployment_view.hpp"
#include "deploy/programs/program_swarm.hpp"

namespace starling::deploy {

void whole_run::prepare_program(actors::plug_ins own) {
  constexpr const char* no_model = "a federated program has no model of the swarm's";
  if (wishes_.start_from) throw invalid_swarm("--start-from", no_model);
  if (wishes_.host && !wishes_.host->evidence.empty()) {
    throw invalid_swarm("--evidence", "a federated program has no updates to keep");
  }
  if (wishes_.on_model) {
    throw invalid_swarm("program.file", std::string(no_model) + " for --page or a server to show");
  }
  choose_ledger(options_, wishes_.host, own);
  resume(own);
  ready_.run = plan_program(options_, own);
  join_hosts();
  actors::check_resumed_host(ready_.run);
  programs::process_context context;
  context.on_remark = [this](const std::string& text) { tell(run_news::kind::remark, text); };
  if (host_) {
    context.self = {host_->self, &host_->self->keys};
    context.key_file = wishes_.host->key;
    context.table = wishes_.host->data;
  } else if (!options_.program.approvals.empty()) {
    tell(run_news::kind::warning,
         "program.approvals has no effect: only hosts need approvals (starling node)");
  }
  auto metrics = install_program(ready_.run, own, std::move(context));
  if (metrics_) metrics_->show(std::move(metrics));
  deployment_ = std::make_unique<deployment_view>(ready_.run, ready_.data.members);
  deployment_->describe(input_.result);
  input_.configuration = recorded_configuration(own, options_);
}

}  // namespace starling::deploy

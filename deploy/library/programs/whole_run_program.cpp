#include <utility>

#include "actors/core/checkpoint/resume.hpp"
#include "deploy/library/whole_run.hpp"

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
  modules().before_preparing(options_, wishes_, own);
  resume(own);
  ready_.run = modules().plan_program(options_, own);
  if (wishes_.host) add_service(modules().join_hosts);
  actors::check_resumed_host(ready_.run);
  if (!wishes_.host && !options_.program.approvals.empty()) {
    tell(run_news::kind::warning,
         "program.approvals has no effect: only hosts need approvals (starling node)");
  }
  modules().install_program(state_, own);
  labels_ = node_labels(ready_.run, ready_.data.members);
  labels_.describe(input_.result);
  input_.configuration = recorded_configuration(own, options_);
}

}  // namespace starling::deploy

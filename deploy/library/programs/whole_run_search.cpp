
#include <utility>

#include "actors/core/checkpoint/resume.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/library/whole_run.hpp"

namespace starling::deploy {

void whole_run::prepare_search(actors::plug_ins own) {
  if (wishes_.checkpoints != checkpoint_pace::blocking) {
    throw invalid_swarm("--background-checkpoints",
                        "a shared search only appends each evaluation to its journal");
  }
  if (wishes_.host && !wishes_.host->data.empty())
    throw invalid_swarm("--data", "all hosts of a search evaluate the same objective");
  own = plug_ins_for(options_, std::move(own));
  resume(own);
  choose_reader(own);
  reject_other_settings();
  services_.push_back(modules().prepare_search(state_, own, checkpoints_));
  check_combinations(own);
  for (const auto& remark : ready_.data.remarks)
    tell(run_news::kind::remark, remark, attribution_in(ready_.data.causes, remark));
  if (wishes_.host) add_service(modules().join_hosts);
  actors::check_resumed_host(ready_.run);
  describe(own);
  identify_run();
}

}  // namespace starling::deploy

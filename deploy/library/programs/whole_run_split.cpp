#include "actors/core/checkpoint/resume.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/library/whole_run.hpp"

namespace starling::deploy {

void whole_run::prepare_split(actors::plug_ins own) {
  own = plug_ins_for(options_, std::move(own));
  modules().before_preparing(options_, wishes_, own);
  const auto recorded = resume(own);
  if (wishes_.host && !wishes_.resume && !options_.script.enabled())
    wishes_.host->start_fingerprint =
        modules().start_fingerprint(options_, own, wishes_.start_from);
  reject_other_settings();
  services_.push_back(modules().prepare_split(state_, own, checkpoints_));
  check_and_record_names(recorded);
  check_combinations(own);
  if (wishes_.host) add_service(modules().join_hosts);
  actors::check_resumed_host(ready_.run);
  describe(own);
  identify_run();
}

}  // namespace starling::deploy

#include <utility>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/library/whole_run.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/run_json.hpp"
#include "deploy/report/table_report.hpp"

namespace starling::deploy {

void whole_run::announce_compliance() {
  const auto host = wishes_.host.value_or(host_flags{});
  auto plan = plan_compliance(
      options_, {wishes_.report.value_or(""), host.evidence, host.outgoing, json_file_});
  for (const auto& remark : plan.remarks) tell(run_news::kind::remark, remark);
  for (const auto& warning : plan.warnings) tell(run_news::kind::warning, warning);
  if (options_.compliance.log_access && !ready_.data.train && !ready_.run.program) {
    tell(run_news::kind::warning,
         ready_.run.best_wins()
             ? "compliance.log_access has no effect: this run minimises a function, without data"
             : "compliance.log_access records when the nodes train and evaluate, but not what "
               "they load: Starling does not read their data");
  }
  if (plan.retention && ready_.run.program && wishes_.host && options_.program.log.empty()) {
    tell(run_news::kind::warning,
         "compliance.retention_days does not cover the log beside the approvals; set program.log "
         "to a file inside the report");
  }
  recording_.key = key_;
  recording_.retention = std::move(plan.retention);
}

messages::result<std::filesystem::path, std::string> whole_run::write_json() const {
  const auto json = run_json(input_);
  return write_whole(json_file_, key_ ? key_->seal(json) : json);
}

}  // namespace starling::deploy

#include "deploy/server/federation/site/loose_decisions_driver.hpp"

#include <sstream>

#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"

namespace starling::deploy::federation {

json migration_entry(const member& self) {
  site_decisions found;
  for (auto need : names_in(self.folder / "approved")) {
    site_decisions::approval one;
    std::istringstream lines(read_file(self.folder / "approved" / need));
    std::getline(lines >> one.run >> one.time >> std::ws, one.by);
    // Release 0.3.0 approved code for everybody. It now holds for the run's researcher and data
    // set.
    if (need.starts_with("code-") && need.find('.') == std::string::npos) {
      const auto started = read_json(self.folder / "runs" / one.run / "run.json");
      if (!started.contains("plan")) continue;
      need = code_approval_of(run_plan::read(started.at("plan")));
    }
    found.approved[need] = one;
  }
  for (const auto& run : names_in(self.folder / "denied")) {
    found.denied[run] = read_file(self.folder / "denied" / run);
    found.approved.erase("run-" + run);
  }
  for (const auto& name : names_in(self.folder / "stewards"))
    found.stewards[name] = read_file(self.folder / "stewards" / name);
  return {{"type", "migration"},
          {"version", site_record_version},
          {"approved", found.approved},
          {"denied", found.denied},
          {"stewards", found.stewards}};
}

void remove_loose_decisions(const member& self) {
  std::error_code stays;  // they no longer count
  for (const auto* name : {"approved", "denied", "stewards"})
    fs::remove_all(self.folder / name, stays);
}

}  // namespace starling::deploy::federation

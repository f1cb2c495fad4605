#include "deploy/server/federation/site/site_folder_driver.hpp"

#include "actors/privacy/ledger/known_data_driver.hpp"
#include "deploy/server/federation/site/retention_driver.hpp"
#include "deploy/server/federation/site/run_task_driver.hpp"
#include "deploy/server/federation/site/site_data_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

site_folder read_site_folder(const member& self, const site_file& file, site_record& record) {
  site_folder stored{self.name,
                     self.key,
                     self.authority,
                     self.url,
                     file.direct,
                     self.stored_roster(),
                     self.spending(),
                     {},
                     {},
                     read_history(self, record),
                     STARLING_VERSION};
  for (const auto& id : names_in(self.folder / "decisions"))
    stored.decisions[id] = read_json(self.folder / "decisions" / id);
  for (const auto& id : names_in(self.folder / "runs")) {
    if (fs::exists(self.folder / "runs" / id / "result.json")) stored.finished.insert(id);
  }
  return stored;
}

folder_watch::folder_watch(member self, log_function log)
    : self_(std::move(self)),
      log_(std::move(log)),
      file_(read_site_file(self_)),
      direct_(file_.direct),
      cipher_(key_of_run(file_.compliance)),
      pins_(read_json(self_.folder / "pins.json")) {
  for (const auto& entry : file_.datasets)
    state_.ledgers[entry.first] = read_ledger(self_, entry.first, file_.policy.delta);
}

void folder_watch::read_policy() try {
  if (const auto text = read_file(self_.folder / "site.yaml");
      std::exchange(state_.policy, text) == text)
    return;
  require(!state_.policy.empty(), "site.yaml is empty");  // as while an editor writes it
  auto file = read_site_file(self_);
  cipher_ = key_of_run(file.compliance);
  file_ = std::move(file);
  state_.grants = file_.grants();
  state_.retention = file_.policy.retention;
  catalogue_stamp_.clear();
  view_.reset();
  policy_problem_.clear();
  state_.parallel_runs = file_.policy.parallel_runs;
  state_.budgets.clear();
  state_.ledgers.clear();
  ledgers_due_ = {};
  state_.without_own_budget.clear();
  for (const auto& [name, data] : file_.datasets) {
    state_.budgets[name] = data.epsilon;
    if (data.epsilon == 0) state_.without_own_budget.insert(name);
  }
  if (file_.direct != direct_) log_("", 0, "warning: a change of `direct` applies after a restart");
  for (const auto& [name, data] : file_.datasets) {
    if (!fs::exists(self_.folder / "ledgers")) break;
    if (const auto found = actors::recognise_data(ledger_of(self_, name), data.path);
        !found.empty())
      log_("", 0, "warning: " + found);
  }
  if (file_.policy.allow.empty() && file_.policy.projects.empty())
    log_("", 0, "warning: policy.allow in site.yaml is empty, so every run is denied");
} catch (const std::exception& error) {
  state_.policy = "\n";
  policy_problem_ = error.what();
}

void folder_watch::read_catalogue() {
  if (next_catalogue_.valid()) {
    if (next_catalogue_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return;
    auto read = next_catalogue_.get();
    if (!catalogue_stamp_.empty())
      state_.catalogue = std::move(read);  // or the policy has changed since
  }
  const auto stamp = catalogue_stamp(file_);
  if (stamp == catalogue_stamp_) return;
  try {
    next_catalogue_ = std::async(std::launch::async, catalogue_of, file_);
  } catch (const std::system_error&) {
    return;  // no thread can start now, and the next call tries again
  }
  catalogue_stamp_ = stamp;
}

void folder_watch::accept_members(const site_decisions& decisions) {
  for (const auto& one : decisions.approved) {
    if (one.first.starts_with("member-") && approved_members_.insert(one.first).second)
      view_.reset();
  }
}

void folder_watch::read_ledgers(bool at_once) try {
  const auto began = transports::now();
  if (!at_once && began < ledgers_due_) return;
  for (const auto& entry : file_.datasets) {
    auto& known = state_.ledgers[entry.first];
    known = read_ledger(self_, entry.first, file_.policy.delta, known);
    state_.budgets[entry.first] = budget_of(self_, file_, entry.first);
  }
  ledger_problem_.clear();
  // The accountant takes at most a twentieth of the time.
  ledgers_due_ = began + std::max<messages::duration>(std::chrono::milliseconds(200),
                                                      20 * (transports::now() - began));
} catch (const std::exception& error) {
  ledger_problem_ = error.what();
}

std::optional<folder_state> folder_watch::changed(const roster& members, bool at_once,
                                                  const std::string& record_problem) {
  read_policy();
  read_catalogue();
  read_ledgers(at_once);
  state_.problem = policy_problem_.empty() ? ledger_problem_ : policy_problem_;
  if (state_.problem.empty()) state_.problem = record_problem;
  state_.missing_files.clear();
  for (const auto& [name, data] : file_.datasets) {
    if (std::error_code absent; !fs::exists(data.path, absent)) state_.missing_files.insert(name);
  }
  view(members);
  return reported_ == state_ ? std::nullopt : reported_ = state_;
}

std::shared_ptr<const site_view> folder_watch::view(const roster& members) {
  if (view_ && view_->members.document == members.document &&
      view_->members.unmerged == members.unmerged)
    return view_;
  auto pins = pins_;
  for (const auto& [name, entry] : members.members) {
    if (file_.policy.automatic_members || name == self_.name) pins.emplace(name, entry.peer);
    if (approved_members_.contains("member-" + name + '-' + entry.peer)) pins[name] = entry.peer;
  }
  try {
    if (pins != pins_) write_file(self_.folder / "pins.json", as_text(pins));
  } catch (const std::runtime_error& error) {
    log_("", 0, std::string("starling: ") + error.what());
  }
  pins_ = std::move(pins);
  return view_ = std::make_shared<const site_view>(
             site_view{self_.name, self_.authority, file_, members, pins_});
}

}  // namespace starling::deploy::federation

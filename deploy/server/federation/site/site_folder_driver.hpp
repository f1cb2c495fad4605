#pragma once

#include <future>

#include "actors/federation/site/site_core.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/site/site_record_driver.hpp"

namespace starling::deploy::federation {

/// What the site's core begins with.
site_folder read_site_folder(const member& self, const site_file& file, site_record& record);

/// Notices what the steward and the hosts change in a site's folder. For one thread.
class folder_watch {
 public:
  /// Throws if site.yaml or a ledger is invalid.
  folder_watch(member self, log_function log);

  /// See `site_environment::changed_folder`.
  std::optional<folder_state> changed(const roster& members, bool at_once,
                                      const std::string& record_problem);
  /// For the files of runs; null: they stay readable.
  [[nodiscard]] const run_key& cipher() const { return cipher_; }
  /// For reviews and hosts. It stores the keys that it has newly accepted.
  std::shared_ptr<const site_view> view(const roster& members);
  /// Takes the keys of the members that the steward has approved.
  void accept_members(const site_decisions& decisions);

 private:
  void read_policy();
  void read_catalogue();
  void read_ledgers(bool at_once);

  member self_;
  log_function log_;
  site_file file_;
  std::string direct_;
  run_key cipher_;
  std::string catalogue_stamp_;
  std::future<std::map<std::string, catalogue_entry>> next_catalogue_;
  std::map<std::string, std::string> pins_;
  std::shared_ptr<const site_view> view_;
  folder_state state_;
  std::optional<folder_state> reported_;
  std::string policy_problem_;
  std::string ledger_problem_;
  std::set<std::string> approved_members_;
  messages::time_point ledgers_due_;
};

}  // namespace starling::deploy::federation

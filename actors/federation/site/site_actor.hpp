#pragma once

#include "actors/federation/links/sessions_driver.hpp"
#include "actors/federation/site/site_core.hpp"

namespace starling::actors::federation {

/// The folder, the processes and the connections of a site.
class site_environment {
 public:
  virtual ~site_environment() = default;

  // The site's actor calls these five, which must not wait for others.
  /// None: it has not grown.
  virtual std::optional<site_events::record_grown> changed_record() = 0;
  /// None: nothing has changed. `at_once`: also the ledgers, however recently they were read.
  virtual std::optional<folder_state> changed_folder(const roster& members, bool at_once) = 0;
  /// Gets every effect. Returns the answer, if there is one already.
  virtual std::optional<site_event> carry_out(const site_effect& effect, const roster& members) = 0;
  virtual void show(json view) = 0;
  /// What the first two have read last is in force.
  virtual void confirm_folder() = 0;

  /// Does a review, a host's run or an upload, on a worker's thread. Returns the answer.
  virtual site_event perform(const site_effect& task,
                             const std::function<void(site_event)>& on_progress) = 0;
};

/// The typed actor that runs `site_core`, and its workers. After a failure nobody enforces the
/// policy, so the process ends, and its hosts first. A new site recovers from the folder.
class site_service {
 public:
  site_service(site_folder stored, peer_sessions& sessions, site_environment& environment);
  /// Waits for the workers, whose tasks the environment must have ended.
  ~site_service();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace starling::actors::federation

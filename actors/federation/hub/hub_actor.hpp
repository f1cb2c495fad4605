#pragma once

#include <filesystem>

#include "actors/federation/format/run_results.hpp"
#include "actors/federation/hub/hub_core.hpp"
#include "actors/federation/hub/run_query.hpp"
#include "actors/federation/links/bridge_driver.hpp"
#include "actors/federation/links/sessions_driver.hpp"

namespace starling::actors::federation {

/// What the hub's actor needs of its folder and its program. It calls these on its own thread.
struct hub_services {
  /// Given a document, first merges it into the folder's roster. None: that has not changed.
  std::function<std::optional<roster>(const json& document)> changed_roster;
  std::function<void(const std::vector<json>&)> store_spending;
  std::function<void(const std::string& peer)> ban;
  std::function<void(const hub_effects::log&)> log;
  cosigner_check cosigners_of;
  wall_time retention = 0;  ///< From the end of a run; 0: runs are kept.
  /// Called before the roster is read. What it returns is called once that is in force.
  std::function<std::function<void()>()> begin_reading{};
};

/// All that pages and metrics show.
struct hub_view {
  json sites;
  std::map<std::string, double> awaiting_approval;  ///< Runs, by site.
  std::map<std::string, double> counts;             ///< Of runs, by state.
  /// The statuses of the sites that work on a run, by run. Only the first site's names the slowest.
  std::map<std::string, std::vector<std::pair<std::string, run_status>>> working;
  std::string problem;
  std::uint64_t rejected = 0;
  std::uint64_t relayed = 0;
};

/// The typed actor that runs `hub_core`. Any thread may call these; each waits for the answer,
/// with a time limit. After a failure they throw; a new hub recovers from the store.
class hub_service {
 public:
  hub_service(const std::filesystem::path& folder, hub_folder stored, peer_sessions& sessions,
              hub_services services);
  /// The sessions must have stopped.
  ~hub_service();

  std::shared_ptr<const roster> members();
  hub_view view();
  /// The summaries of those that run or wait, and then of the latest others.
  json list(run_query query);
  std::optional<deleted_run> deletion_of(const std::string& prefix);
  /// None unless exactly one id begins like this.
  std::optional<run_record> find(const std::string& prefix);
  hub_effects::answer submit(hub_events::plans_submitted what);
  hub_effects::answer command(hub_events::run_commanded what);
  hub_effects::answer command(hub_events::deletion_repeated what);
  /// Takes a site's verified request for a link. Returns the bridge, and the site's side of it.
  std::pair<std::shared_ptr<channel_bridge>, std::size_t> link(const json& request);
  /// Sites that leave from now on are not taken for lost.
  void ignore_sessions();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace starling::actors::federation

#pragma once

#include "actors/system/sqlite_driver.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/run_queue.hpp"

namespace starling::deploy::federation {

/// The hub's runs and the sites' offers, in `federation.sqlite`. For one thread at a time. Each
/// change is on the disk when it returns.
class run_store {
 public:
  explicit run_store(const fs::path& folder);

  void save(const std::vector<const run_record*>& runs);
  /// At most two runs whose id begins like this.
  std::list<run_record> find(const std::string& prefix);
  std::list<run_record> active();
  /// Newest first.
  json summaries(std::size_t count);
  std::map<std::string, double> counts();

  void save_offer(const std::string& peer, const site_offer& offer);
  /// Empty if that site has never connected.
  site_offer offer(const std::string& peer);

 private:
  actors::sqlite_database database_;
};

/// Copies a hub's folder, also while it is served.
void back_up(const member& hub, const fs::path& to);

}  // namespace starling::deploy::federation

#pragma once

#include "actors/federation/hub/run_queue.hpp"
#include "actors/system/sqlite_driver.hpp"

namespace starling::actors::federation {

/// The hub's runs and the sites' offers, in `federation.sqlite`. For one thread at a time. Each
/// change is on the disk when it returns.
class run_store {
 public:
  explicit run_store(const std::filesystem::path& folder);

  void save(const std::vector<const run_record*>& runs);
  /// At most two runs whose id begins like this.
  std::list<run_record> find(const std::string& prefix);
  std::list<run_record> active();
  /// Newest first.
  json summaries(std::size_t count);
  std::map<std::string, double> counts();

  void save_offer(const std::string& peer, const site_offer& offer);
  /// By key.
  std::map<std::string, site_offer> offers();
  /// Those of `ids` that it lacks, or that may still need this site's result.
  names without_result(const std::string& site, const names& ids);

 private:
  sqlite_database database_;
};

/// Copies one of a hub's databases, also while it is served.
void copy_database(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace starling::actors::federation

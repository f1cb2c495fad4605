#pragma once

#include "actors/federation/format/deletion.hpp"
#include "actors/federation/hub/run_query.hpp"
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
  /// Newest first, without curves. `expression` is one of the query's.
  json summaries(const run_query& query, const std::string& expression);
  std::map<std::string, double> counts();

  /// Up to 100 runs that have ended before this time.
  names ended_before(wall_time time);
  /// Also removes the pieces of files that neither another run nor one of `queued` has.
  /// Of a run that is deleted already, it keeps the first request and adds the receipts.
  void erase(const std::vector<deleted_run>& runs, const std::list<run_record>& queued);
  /// Nothing: the run has not been deleted.
  std::optional<deleted_run> deletion_of(const std::string& prefix);
  /// The runs that a researcher has had deleted, and this site has not confirmed.
  names unconfirmed_by(const std::string& site);
  /// Empties the write-ahead log if it may hold deleted text. A reader, such as a backup, prevents
  /// that; call it again later.
  void purge_log();
  /// Removes the pieces that no run has used within a month of their upload.
  void remove_unused_pieces(const std::list<run_record>& queued);

  void save_offer(const std::string& peer, const site_offer& offer);
  /// By key.
  std::map<std::string, site_offer> offers();
  /// Those of `ids` that it lacks, or that may still need this site's result.
  names without_result(const std::string& site, const names& ids);

 private:
  void migrate();
  void write(const run_record& run);
  void write(const deleted_run& run);
  void refer_to_pieces(const run_record& run);
  void remove_if_unused(const std::string& hash);

  std::filesystem::path content_;
  sqlite_database database_;
  bool log_has_deleted_text_ = true;
  std::map<std::string, double> counts_;  ///< Empty after a change.
};

/// Copies one of a hub's databases, also while it is served.
void copy_database(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace starling::actors::federation

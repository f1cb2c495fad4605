#pragma once

#include <mutex>
#include <set>

#include "actors/federation/site/site_history.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "messages/audit/merkle_tree.hpp"

namespace starling::deploy::federation {

/// A site's record: an audit log in its folder `record` that never ends. Any number of threads and
/// processes may append. All functions throw std::runtime_error, also for a record that was
/// changed.
class site_record {
 public:
  using reader = std::function<void(const json& entry)>;

  explicit site_record(member self) : self_(std::move(self)) {}

  /// Reads and checks what others have appended since the last call, at first all of it.
  void follow(const reader& on_entry = {});
  /// Returns the signed head, once it is on the disk with the entries.
  std::string append(const std::vector<json>& entries);
  /// The runs that others have deleted, except in entries that went to a `reader`.
  std::set<std::string> deleted_by_others();

 private:
  void read_new_entries(const reader& on_entry);
  std::string sign(const messages::merkle_frontier& tree) const;

  const member self_;
  std::mutex mutex_;
  messages::merkle_frontier tree_;
  std::uint64_t bytes_ = 0;  ///< Under the signed head.
  std::set<std::string> deleted_;
};

inline wall_time time_of(const json& entry) {
  return entry.value("time_us", wall_time{0}) / 1000;
}

/// From the end of the record, newest first, and unchecked.
std::vector<json> latest_entries(const member& self);

/// Checks a site's folder, or a copy of its `record`, without any key. Null: it is neither.
/// `results`: fetched folders, whose signed heads the record must extend.
json verify_record(const fs::path& folder, const std::string& signer, const names& results);

}  // namespace starling::deploy::federation

#pragma once

#include <mutex>

#include "actors/federation/site/site_events.hpp"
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

  enum class user : unsigned char { command, server };

  explicit site_record(member self, user who = user::command)
      : self_(std::move(self)), user_(who) {}

  /// Reads and checks what others have appended since the last call, at first all of it.
  void follow(const reader& on_entry = {});
  /// Returns the signed head, once it is on the disk with the entries. A folder of an earlier
  /// release is migrated first.
  std::string append(const std::vector<json>& entries);
  /// Appends what `decide` makes of the record as it is then: nobody appends in between. `decide`
  /// may throw anything, and must not use this record.
  std::string append_decided(const std::function<std::vector<json>(const site_history&)>& decide);

  /// As of the last `follow` or `append`. The first is for the site's core, which then gets what
  /// others write as `news`.
  site_history history();
  site_decisions decisions();
  /// For a server: what the record has gained since the last call.
  std::optional<site_events::record_grown> news();
  /// The entry for what `signed_head` shows to be lost; see `site_history::gap_entry`.
  json gap_entry(const json& signed_head);

 private:
  /// What follows from the lines under the signed head.
  struct state {
    messages::merkle_frontier tree;
    std::uint64_t bytes = 0;
    site_history history;
    site_events::record_grown news;

    /// Returns its entry.
    json add(const std::string& line);
  };

  void read_new_entries(const reader& on_entry);
  /// The entries that must precede any other.
  std::vector<json> prepare_to_append();
  std::string sign(const messages::merkle_frontier& tree) const;

  const member self_;
  const user user_;
  std::mutex mutex_;
  state known_;
  bool has_core_ = false;
};

inline wall_time time_of(const json& entry) {
  return entry.value("time_us", wall_time{0}) / 1000;
}

/// Reads the whole record, and changes nothing.
site_decisions decisions_of(const member& self);

/// From the end of the record, newest first, and unchecked.
std::vector<json> latest_entries(const member& self);

/// Checks a site's folder, or a copy of its `record`, without any key. Null: it is neither.
/// `results`: fetched folders, whose signed heads the record must extend.
json verify_record(const fs::path& folder, const std::string& signer, const names& results);

}  // namespace starling::deploy::federation

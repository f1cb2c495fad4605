#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/jobs/scheduler/interface/effects.hpp"
#include "actors/jobs/scheduler/interface/scheduler_options.hpp"
#include "messages/timing/deadline_index.hpp"

// The scheduler's tables. All are ordered, so that a run can be repeated, and node-based, so that
// their entries can point to each other.

namespace starling::actors::scheduling {

using messages::peer_id;
using messages::time_point;
/// Counts sessions in the order in which they appear.
using session_number = messages::strong<struct session_number_tag, std::uint64_t>;
/// Sorted, without duplicates.
using capability_list = std::vector<std::string>;

struct session;
struct pool;

struct shard_key {
  job_number job;
  std::uint32_t shard = 0;
  auto operator<=>(const shard_key&) const = default;
};

struct assignment_key {
  shard_key shard;
  peer_id worker;
  auto operator<=>(const assignment_key&) const = default;
};

struct assignment {
  assignment_record record;
  session* holder = nullptr;   ///< Set while it is open: waiting, sent or started.
  std::uint64_t sequence = 0;  ///< Of the message that carried it.
  std::uint64_t offer = 0;     ///< Its key in `pool::offers`; 0: it cannot be stolen.
};

struct shard {
  shard_record record;
  std::vector<assignment> assignments{};  ///< At most one for each key; none once it is decided.
  std::uint32_t thefts = 0;               ///< From workers that had been sent it.
  std::uint32_t retries = 0;  ///< Losses that are no longer among `assignments`. Not stored.
};

struct open_job {
  job_record record;
  pool* workers = nullptr;
  std::vector<shard> shards{};  ///< Empty until it is split.
  std::size_t undecided = 0;
  std::size_t unplaced = 0;  ///< Its shards in `pool::unplaced`.
  std::size_t open_assignments = 0;
  std::uint64_t output_bytes = 0;
  /// Since when no worker can take it; that time is not in `record.waited` yet.
  std::optional<time_point> blocked_since{};
  std::chrono::milliseconds waited_stored{0};
};

/// Orders sessions for new work: the least loaded first, then the heaviest.
struct session_rank {
  std::size_t load = 0;
  double negative_weight = 0;
  session_number number;
  auto operator<=>(const session_rank&) const = default;
};

/// The sessions that can take jobs with certain needs, and those jobs.
struct pool {
  capability_list needs;
  std::map<session_rank, session*> sessions{};
  std::map<session_number, session*> idle{};
  std::map<peer_id, std::size_t> keys{};  ///< Sessions for each key.
  std::size_t jobs = 0;
  std::size_t open_assignments = 0;
  std::map<std::uint32_t, std::set<job_number>> unsplit{};  ///< By redundancy; no set is empty.
  std::set<shard_key> unplaced{};  ///< They lack a worker, and every key here has had its turn.
  std::map<std::uint64_t, assignment_key> offers{};  ///< What may be stolen, the oldest first.
};

struct pool_membership {
  pool* joined = nullptr;
  std::uint64_t offers_checked = 0;  ///< The session can take no offer up to this one.
};

struct worker {
  worker_record record;
  std::map<session_number, session*> connected{};
};

/// A result that counts, and that its worker still keeps.
struct pending_release {
  messages::shard_id id;
  std::uint64_t changes = 0;  ///< It is safe once so many changes are stored.
};

/// One process of a worker. It exists while it is connected or holds a started shard.
struct session {
  session_number number;
  worker_session name;
  worker_link link{};  ///< 0 while it is disconnected.
  bool connected = false;
  bool stalled = false;    ///< A shard was stolen from it while it was silent.
  std::size_t credit = 0;
  double weight = 0;
  capability_list capabilities{};
  time_point heard{};
  std::uint64_t sequence = 0;

  std::set<shard_key> waiting{};
  std::vector<shard_key> held{};  ///< Sent or started, in the order of sending.
  std::vector<pending_release> releases{};

  std::vector<pool_membership> pools{};  ///< Empty while it can take no work.
  session_rank rank{};                   ///< Its key in those pools.
  bool idle = false;
  bool available = false;  ///< It can take work. A specialist may still be in no pool.
};

struct state {
  scheduler_options options;
  time_point now{};

  std::map<job_number, open_job> jobs{};
  std::map<std::string_view, open_job*> jobs_by_id{};
  std::map<capability_list, pool> pools{};  ///< The one without needs always exists.
  std::map<peer_id, worker> workers{};
  std::set<peer_id> banned{};
  std::set<peer_id> excluded{};  ///< Connected, with too low a reputation.
  std::map<session_number, session> sessions{};
  std::map<worker_session, session*> sessions_by_name{};
  std::map<worker_link, session*> sessions_by_link{};
  /// Of sessions that can take work; no entry is empty.
  std::map<std::string, std::set<session_number>> sessions_by_capability{};

  messages::deadline_index<assignment_key> steal_times{};
  messages::deadline_index<session_number> loss_times{};
  messages::deadline_index<session_number> probe_times{};
  messages::deadline_index<job_number> wait_times{};
  messages::deadline_index<peer_id> worker_removal_times{};
  messages::deadline_index<capability_list> pool_removal_times{};

  // Work that an event has caused, and that is done before its step ends.
  std::set<shard_key> shards_to_place{};
  std::set<session_number> sessions_to_feed{};
  std::set<capability_list> pools_to_split{};
  std::set<job_number> jobs_to_review{};

  std::set<session_number> throttled{};  ///< They get no work until more changes are stored.
  session_number last_session{};
  std::uint64_t last_offer = 0;
  std::uint64_t changes_emitted = 0;
  std::uint64_t changes_stored = 0;
  std::size_t jobs_unsplit = 0;
  std::size_t jobs_unplaced = 0;
  std::size_t open_assignments = 0;

  std::vector<scheduler_change> changes{};
  std::map<worker_link, worker_orders> orders{};

  void emit(scheduler_change change) {
    changes.push_back(std::move(change));
    ++changes_emitted;
  }
};

/// The first element of a set, removed from it.
template <class T>
T take_first(std::set<T>& set) {
  return std::move(set.extract(set.begin()).value());
}

}  // namespace starling::actors::scheduling

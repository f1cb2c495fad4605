#pragma once

#include <deque>
#include <list>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/jobs/worker/assigned_task.hpp"
#include "actors/jobs/worker/result_outbox.hpp"

namespace starling::actors {

/// A worker's unfinished shards, in the order in which they run.
///
/// A shard goes to the sandbox as soon as it and all before it have their content, so the sandbox
/// does not wait between shards. Only the first shard fetches content, because the server may take
/// the others back.
class shard_queue {
 public:
  static constexpr std::size_t modules_max = 4;  ///< Kept for later shards.
  /// Fetches of one shard that may stall, while the server is connected, before the shard fails.
  static constexpr int stalls_max = 5;
  /// Items that are fetched at once.
  static constexpr std::size_t fetches_max = 16;

  explicit shard_queue(bool runs_commands) : tasks_(runs_commands) {}

  void add(messages::shard_assignment assignment);
  /// Cancels its run and its fetches, if it is held.
  void remove(const messages::shard_id& id, worker_effects& out);
  void clear(worker_effects& out);

  /// Content is fetched from this session. None: there is no connection.
  void fetch_from(std::optional<session_id> server, worker_effects& out);
  void on_content(const content_arrived& arrived);
  void on_content(const content_failed& failed, worker_effects& out);
  void on_run_finished(run_finished finished);
  void on_sandbox_restarted();

  /// Starts the runs and fetches that can start. Returns the shards that ended since the last call.
  [[nodiscard]] std::vector<computed_shard> advance(worker_effects& out);

  [[nodiscard]] bool holds(const messages::shard_id& id) const;
  [[nodiscard]] std::size_t size() const { return shards_.size(); }
  /// The shard that is running or fetching; null if there is none.
  [[nodiscard]] const messages::shard_id* first() const;
  void list(std::vector<messages::held_shard>& into) const;

 private:
  struct queued_shard {
    messages::shard_id id;
    std::shared_ptr<const assigned_task> task;
    messages::shard_data input;
    std::map<std::string, messages::shared_bytes> content{};
    std::set<std::string> missing{};
    std::optional<run_number> run{};  ///< Set while the sandbox has it.
    int stalls = 0;
  };
  using position = std::deque<queued_shard>::iterator;

  void finish(const position& shard, shard_outcome outcome);
  void take_cached_module(queued_shard& shard);
  void start(queued_shard& shard, worker_effects& out);
  void fetch(const queued_shard& shard, worker_effects& out);
  void cancel_fetches(worker_effects& out);

  task_cache tasks_;
  std::deque<queued_shard> shards_;
  std::vector<computed_shard> ended_;
  std::list<std::pair<std::string, messages::shared_bytes>> modules_;  // the most recent first
  std::map<std::string, messages::content_id> fetching_;               // all for the first shard
  std::optional<session_id> server_;
  run_number last_run_{};
};

}  // namespace starling::actors

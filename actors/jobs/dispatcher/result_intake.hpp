#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/jobs/dispatcher/dispatcher_state.hpp"
#include "actors/jobs/dispatcher/receipts.hpp"

namespace starling::actors {

/// Takes the results of connected workers: it rejects wrong receipts, fetches an output that is not
/// inline, stores the files of a command, and only then gives the result to the scheduler.
class result_intake {
 public:
  /// While more than this waits for the store, results are ignored. Workers send them again.
  static constexpr std::uint64_t uncommitted_bytes_max = 256 << 20;

  explicit result_intake(dispatcher_state& state) : state_(state) {}

  void receive(session_id session, const messages::peer_id& worker, checked_result result);
  void handle(const content_arrived& arrived);
  void handle(const content_failed& failed);
  /// Stops fetching for this job.
  void job_closed(const std::string& id);

 private:
  using result_key = std::pair<messages::shard_id, messages::peer_id>;

  /// A verified result that lacks its output or some of its files.
  struct pending_result {
    session_id session;
    shard_answer answer;
    std::uint64_t output_bytes = 0;
    bool has_output = false;
    std::optional<std::vector<std::string>> files{};  ///< Once they are read from the output.
    std::size_t files_stored = 0;
    std::optional<messages::content_id> fetching{};
  };

  /// Takes the next step for a pending result.
  void advance(const result_key& key);
  void fetch(const result_key& key, const std::string& hash);
  void ask_first_waiter(const messages::content_id& id);
  void store_file(const result_key& key, const content_arrived& file);
  void hand_over(const result_key& key);
  void reject(session_id session, const messages::shard_id& id, std::string_view reason);
  void fail_job(const std::string& id, const std::string& why);

  dispatcher_state& state_;
  std::map<result_key, pending_result> pending_;
  /// Only the first of each is asked, so that a worker that fails to deliver spoils no other
  /// result.
  std::map<messages::content_id, std::deque<result_key>> waiters_;
};

}  // namespace starling::actors

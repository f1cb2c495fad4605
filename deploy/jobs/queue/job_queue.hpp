#pragma once

#include <optional>

#include "deploy/jobs/job_json.hpp"
#include "deploy/jobs/queue/content_store.hpp"

namespace starling::deploy {

struct queue_limits {
  std::int64_t store_bytes = 1 << 30;
  std::int64_t keep_milliseconds = 300'000;  ///< Of finished jobs.
  std::int64_t open_jobs = 100'000;
};

/// One process of a worker.
struct work_session {
  std::string member;  ///< Its peer id.
  std::string id;
};

/// Who computes what, for the time of one transaction: all state is in the database, so a gateway
/// may be killed at any moment and several may share it. All throw http_error.
class job_queue {
 public:
  static constexpr std::int64_t silence_milliseconds_max = 16'000;
  static constexpr double reputation_min = 0.2;  ///< Below it a member gets no work.

  /// `now`: milliseconds since 1970.
  job_queue(database& file, const queue_limits& limits, std::int64_t now)
      : store{file, now}, sql_(file), limits_(limits), now_(now) {}

  /// `what` is `complete`.
  void submit(const std::string& id, const job& what);
  /// Ends a job, or forgets one that has ended. Returns its status.
  web_json cancel(const std::string& id);

  /// `telemetry`: verified.
  void report(const work_session& who, const web_json& telemetry);
  /// The next shard of a session that has nothing to do, and its input.
  std::optional<std::pair<web_json, std::string>> claim(const work_session& who);
  /// Whether what it has claimed is still of use.
  bool is_wanted(const work_session& who, const std::string& id);
  /// `receipt`: what `document` says, verified. False: it is late or repeated, and changes nothing.
  bool answer(const web_json& receipt, const web_json& document, const std::string& output);
  /// Its connection has ended.
  void lose(const work_session& who);
  /// Once a second: moves the shards of those who are silent, and sweeps.
  void tend();
  /// When a gateway starts: members had nobody to speak to.
  void forgive_silence();

  // As the REST interface has them.
  web_json status(const std::string& id);
  bool has_finished(const std::string& id);
  web_json latest_jobs(std::int64_t count);
  web_json members();
  /// Jobs by status, "workers", and "shards_open".
  std::map<std::string, std::int64_t> counts();

  content_store store;

 private:
  std::int64_t number_of(const std::string& id);
  job task_of(std::int64_t number);
  /// Rows of id and weight; those with the least to do first.
  database::rows able_members(const job& what);
  void cut(std::int64_t number, const job& what, const database::rows& able);
  void place(std::int64_t number);
  void move_shards();
  void take_over(const std::string& member);
  void judge(std::int64_t number, std::int64_t shard, const job& what);
  void settle(std::int64_t number, std::int64_t shard, const std::string& verdict);
  void finish(std::int64_t number, const char* status);

  database& sql_;
  queue_limits limits_;
  std::int64_t now_;
};

}  // namespace starling::deploy

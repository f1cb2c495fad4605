#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "actors/jobs/format/job.hpp"

namespace starling {

namespace deploy {
class web_client;
}

/// Where `starling serve` listens.
struct job_server {
  std::string url = "http://127.0.0.1:7800";
  std::string token{};
  std::string authority{};  ///< https: a PEM file; empty: the system's.
};

struct job_state {
  std::string status;  ///< awaiting_telemetry, partial, completed, failed or cancelled.
  std::int64_t total_sum = 0;
  std::string output{};  ///< Of the shards that are done, one after the other.
  std::string error{};   ///< Why it has failed.
  std::string json{};    ///< All of it, for `starling verify`.
  std::string id{};      ///< The whole id, also where a prefix was given.
  std::string reason{};  ///< Why it waits or has failed; empty if it runs or has completed.

  [[nodiscard]] bool finished() const {
    return status != "awaiting_telemetry" && status != "partial";
  }
};

/// One row of the list of jobs.
struct job_summary {
  std::string id;
  std::string status;
  std::string kind;  ///< "wasm", the name of a native task, or the first word of a command.
  std::uint64_t items = 0;
  std::uint64_t items_done = 0;
  double seconds = 0;  ///< From its submission until now, or until it finished.
  std::string reason{};
};

/// Hands jobs to a standing swarm. For one thread at a time. All throw std::runtime_error, with
/// what the server has said, or why it was not reached. An `id` may be a unique prefix of one.
class job_client {
 public:
  explicit job_client(const job_server& server = {});

  /// Returns its id.
  std::string submit(const job& what);
  job_state status(const std::string& id) { return ask("GET", id); }
  /// Waits until it has finished, and checks its receipts. A server that has answered this client
  /// before may be down in between: it is asked again until it is back.
  job_state result(const std::string& id);
  /// Like `result`, but returns the unfinished job after `limit`, or up to two seconds later.
  /// Throws if the server is down then.
  job_state wait(const std::string& id, std::chrono::milliseconds limit);
  /// The latest jobs, newest first; only those with `status` unless that is empty.
  std::vector<job_summary> list(const std::string& status = {}, std::size_t count = 1000);
  /// `result` and `wait` call it when a job waits for a new reason, or the server goes down.
  void on_notice(std::function<void(const std::string&)> notify) { notify_ = std::move(notify); }
  /// Ends a job; forgets one that has ended.
  job_state cancel(const std::string& id) { return ask("DELETE", id); }

  /// Returns the hash that jobs may name the bytes by.
  std::string put(std::string bytes);
  /// By hash, or by the pointer PEER_ID/NAME; what comes is checked.
  std::string get(const std::string& name);

  [[nodiscard]] deploy::web_client& line() const { return *line_; }

 private:
  job_state ask(const char* method, const std::string& id, const char* query = "");
  void notice(const std::string& text);

  std::shared_ptr<deploy::web_client> line_;
  std::function<void(const std::string&)> notify_;
  std::string last_notice_;
};

}  // namespace starling

#pragma once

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

  [[nodiscard]] bool finished() const {
    return status != "awaiting_telemetry" && status != "partial";
  }
};

/// Hands jobs to a standing swarm. For one thread at a time. All throw std::runtime_error, with
/// what the server has said, or why it was not reached.
class job_client {
 public:
  explicit job_client(const job_server& server = {});

  /// Returns its id.
  std::string submit(const job& what);
  job_state status(const std::string& id) { return ask("GET", id); }
  /// Waits until it has finished, and checks its receipts.
  job_state result(const std::string& id);
  /// Ends a job; forgets one that has ended.
  job_state cancel(const std::string& id) { return ask("DELETE", id); }

  /// Returns the hash that jobs may name the bytes by.
  std::string put(std::string bytes);
  /// By hash, or by the pointer PEER_ID/NAME; what comes is checked.
  std::string get(const std::string& name);

  [[nodiscard]] deploy::web_client& line() const { return *line_; }

 private:
  job_state ask(const char* method, const std::string& id);

  std::shared_ptr<deploy::web_client> line_;
};

}  // namespace starling

#pragma once

#include <set>

#include "actors/knowledge/agent/agent_driver.hpp"
#include "deploy/server/jobs/job_api_driver.hpp"
#include "deploy/server/live/live_site_driver.hpp"

namespace starling::deploy {

/// What `starling coordinator` runs: a coordinating agent and a job queue with one key and one
/// folder, behind the live page. For one thread.
class coordinator_server {
 public:
  /// `options.folder` and `options.log` are required. Throws: std::runtime_error.
  coordinator_server(const web_options& page, const knowledge::agent_options& options);
  coordinator_server(const coordinator_server&) = delete;
  coordinator_server& operator=(const coordinator_server&) = delete;
  ~coordinator_server();

  [[nodiscard]] const std::string& url() const { return site_.url(); }
  /// See `web_server`.
  [[nodiscard]] std::string token_notice(bool for_terminal) const {
    return site_.token_notice(for_terminal);
  }
  [[nodiscard]] knowledge::agent& agent() { return agent_; }
  /// Keeps banned authors from running jobs. Call it several times a second.
  void update();

 private:
  live_site site_;
  job_api jobs_;
  knowledge::agent agent_;
  std::set<knowledge::author_id> banned_from_jobs_;
};

}  // namespace starling::deploy

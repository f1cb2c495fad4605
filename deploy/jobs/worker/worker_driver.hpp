#pragma once

#include <atomic>
#include <functional>

#include "deploy/jobs/job_client_driver.hpp"
#include "messages/security/keys.hpp"

namespace starling::deploy {

struct worker_options {
  std::vector<job_server> servers{};  ///< Of one queue; the next is asked when one is gone.
  std::string gateway_id{};           ///< Whose shards it takes; empty: whoever signs the first.
  std::string name{};
  std::vector<std::string> capabilities{};  ///< With "trainings" it runs commands.
  std::size_t memory_mb = 0;                ///< The most that it says is free; 0: all that is.
  std::size_t idle_seconds = 0;             ///< After so long without work it ends; 0: never.
  bool may_compile = true;
};

/// Computes shards, one at a time, until `end`. It waits for a server that is not there.
/// Throws: std::runtime_error where the server will not have it, or is another than it was.
void work_for(const worker_options& options, const messages::identity& self,
              const std::atomic<bool>& end, const std::function<void(const std::string&)>& tell);

}  // namespace starling::deploy

#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/jobs/worker/worker_actor.hpp"

namespace starling::actors {

/// What the user chooses for a worker with real sandboxes.
struct worker_process_options {
  std::string name{};                       ///< Empty: the host name and the process id.
  std::vector<std::string> capabilities{};  ///< With "trainings" it runs commands.
  std::size_t memory_mb = 0;                ///< The most that it offers; 0: all that is free.
  bool may_compile = true;
  std::function<void(const std::string&)> log{};  ///< Takes lines for the user, on any thread.
};

/// The setup of a worker on this machine: real sandboxes, the machine's load, and a new instance.
worker_setup machine_worker_setup(const worker_process_options& options,
                                  std::shared_ptr<const messages::identity> identity);

}  // namespace starling::actors

#pragma once

#include <list>

#include "actors/jobs/format/job.hpp"
#include "actors/jobs/sandbox/sandbox_driver.hpp"

namespace starling::deploy {

/// Runs shards of any kind of job, and keeps the sandboxes of the last four tasks.
struct task_runner {
  std::function<std::string(const std::string& hash)> get;
  std::function<std::string(std::string bytes)> put{};  ///< For what a command has written.
  bool may_compile = true;
  std::function<void()> meanwhile = [] {};  ///< Called often; may throw to give up.
  /// Receives one warning, the first time that a task cannot be compiled.
  std::function<void(const std::string&)> warn{};
  const char* engine = "";  ///< Of the last shard.
  std::list<std::pair<std::string, actors::sandbox>> sandboxes{};

  /// A command is in no sandbox. Its output is a JSON object: the hashes of its files by name.
  actors::task_outcome run(const job& what, std::string_view input);

 private:
  actors::task_outcome run_command(const job& what);
};

}  // namespace starling::deploy

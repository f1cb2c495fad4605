#pragma once

#include <list>
#include <memory>
#include <string>
#include <vector>

#include "actors/jobs/format/job.hpp"

namespace starling::actors {

/// The task of an assignment, parsed and hashed once for all its shards.
struct assigned_task {
  std::string text;
  std::string hash{};  ///< The SHA-256 of `text`.
  job what{};
  std::vector<std::string> content{};  ///< The hashes of its module and files.
  std::string problem{};               ///< Why this worker cannot run it; empty if it can.
};

/// Parses tasks, and remembers the most recent ones.
class task_cache {
 public:
  static constexpr std::size_t tasks_max = 8;

  /// Without `runs_commands`, a task with a command has a `problem`.
  explicit task_cache(bool runs_commands) : runs_commands_(runs_commands) {}

  /// Any text gives a task; one that is invalid has a `problem`.
  std::shared_ptr<const assigned_task> parse(const std::string& text);

 private:
  bool runs_commands_;
  std::list<std::shared_ptr<const assigned_task>> recent_;  // the most recently used first
};

}  // namespace starling::actors

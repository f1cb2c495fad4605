#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/jobs/format/job.hpp"
#include "actors/jobs/sandbox/task_run.hpp"
#include "messages/types/shared_bytes.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// The same bytes as characters, valid for as long as `bytes` is.
inline std::string_view text_of(const messages::shared_bytes& bytes) {
  return {reinterpret_cast<const char*>(bytes.bytes().data()), bytes.size()};
}

/// Everything that is needed to compute one shard.
struct shard_work {
  std::shared_ptr<const job> task;
  messages::shared_bytes input{};
  /// The task's module and files, by their SHA-256 in hexadecimal.
  std::map<std::string, messages::shared_bytes> content{};
};

/// What computing a shard gave.
struct shard_outcome {
  task_outcome result{};
  std::string engine{};  ///< As the receipt names it, such as "interpreter".
  /// The files that a command wrote, by their SHA-256 in hexadecimal.
  std::map<std::string, messages::shared_bytes> files{};
  /// The outcome is delivered this much later. Simulations use it in place of running time.
  messages::duration simulated_time{};
};

/// What an executor may call while it runs.
struct executor_hooks {
  /// Throws once the shard is cancelled. A long computation calls it several times a second.
  std::function<void()> check_cancelled = [] {};
  std::function<void(const std::string&)> warn = [](const std::string&) {};
  /// The shards that wait behind this one, in order. Any of them may still be cancelled.
  std::vector<const shard_work*> upcoming{};
};

/// Computes one shard at a time. An exception that it throws ends the sandbox actor: the shard
/// fails with the exception's text, and the worker starts a new actor with a new executor.
using shard_executor = std::function<shard_outcome(const shard_work&, const executor_hooks&)>;
using executor_factory = std::function<shard_executor()>;

}  // namespace starling::actors

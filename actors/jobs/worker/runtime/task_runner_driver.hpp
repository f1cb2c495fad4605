#pragma once

#include <list>
#include <string>

#include "actors/jobs/sandbox/sandbox_driver.hpp"
#include "actors/jobs/worker/shard_executor.hpp"

namespace starling::actors {

/// Runs shards of any kind of job, and keeps the sandboxes of the most recent tasks.
///
/// Use it from one long-lived thread: a sandbox's process ends with the thread that started it.
class task_runner {
 public:
  explicit task_runner(bool may_compile) : may_compile_(may_compile) {}

  /// `hooks.warn` is called at most once, for the first task that cannot be compiled.
  shard_outcome run(const shard_work& work, const executor_hooks& hooks);

 private:
  struct cached_sandbox {
    cached_sandbox(std::string name, std::optional<std::string> module, const module_form& form,
                   bool may_compile)
        : key(std::move(name)), box(std::move(module), form, may_compile) {}
    std::string key;
    sandbox box;
  };

  sandbox& sandbox_for(const shard_work& work);

  bool may_compile_;
  bool warned_ = false;
  std::list<cached_sandbox> sandboxes_;  // the most recently used first
};

/// Makes executors that run tasks in real sandboxes. They block, so they need their own thread.
executor_factory sandbox_executors(bool may_compile);

}  // namespace starling::actors

#include "actors/jobs/worker/runtime/task_runner_driver.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "actors/jobs/worker/runtime/command_runner_driver.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t cached_sandboxes_max = 4;

/// The inputs of the next shards, up to the first that needs another sandbox or other limits.
std::vector<std::string_view> inputs_of_same_task(const job& task, const executor_hooks& hooks) {
  const auto settings = [](const job& of) {
    return std::tie(of.wasm_hash, of.entry, of.sums, of.memory_mb, of.instructions);
  };
  std::vector<std::string_view> inputs;
  for (const auto* next : hooks.upcoming) {
    if (settings(*next->task) != settings(task)) break;
    inputs.push_back(text_of(next->input));
  }
  return inputs;
}

}  // namespace

shard_outcome task_runner::run(const shard_work& work, const executor_hooks& hooks) {
  const auto& task = *work.task;
  if (!task.command.empty()) return run_command(work, hooks);
  const auto warn_once = [&](const std::string& text) {
    if (!std::exchange(warned_, true)) hooks.warn(text);
  };
  auto& box = sandbox_for(work);
  try {
    auto result = box.run(text_of(work.input),
                          {task.instructions, std::chrono::seconds(task.seconds),
                           hooks.check_cancelled, warn_once, inputs_of_same_task(task, hooks)});
    return {std::move(result), box.engine()};
  } catch (...) {
    sandboxes_.pop_front();  // it may be half compiled
    throw;
  }
}

sandbox& task_runner::sandbox_for(const shard_work& work) {
  const auto& task = *work.task;
  const bool native = !task.task.empty();
  const module_form form{native ? task.task : task.entry, task.sums,
                         static_cast<std::uint32_t>(task.memory_mb)};
  auto key =
      task.wasm_hash + (form.sums ? '+' : ' ') + std::to_string(form.memory_mb) + ' ' + form.entry;
  const auto cached = std::ranges::find(sandboxes_, key, &cached_sandbox::key);
  if (cached != sandboxes_.end()) {
    sandboxes_.splice(sandboxes_.begin(), sandboxes_, cached);
    return cached->box;
  }
  std::optional<std::string> module;
  if (!native) module = text_of(work.content.at(task.wasm_hash));
  sandboxes_.emplace_front(std::move(key), std::move(module), form, may_compile_);
  if (sandboxes_.size() > cached_sandboxes_max) sandboxes_.pop_back();
  return sandboxes_.front().box;
}

executor_factory sandbox_executors(bool may_compile) {
  return [may_compile]() -> shard_executor {
    return [runner = std::make_shared<task_runner>(may_compile)](const shard_work& work,
                                                                 const executor_hooks& hooks) {
      return runner->run(work, hooks);
    };
  };
}

}  // namespace starling::actors

#include "actors/jobs/worker/assigned_task.hpp"

#include <algorithm>

#include "actors/jobs/format/job_json.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::actors {

namespace {

// The limits that a server applies to a job when it is submitted.
constexpr std::uint64_t assigned_seconds_max = 2'592'000;
constexpr std::uint64_t assigned_memory_mb_max = 2048;

bool is_assigned_hash(const std::string& text) {
  constexpr std::size_t digits = 64;
  return messages::is_lowercase_hex(text, digits);
}

std::string assigned_task_problem(const assigned_task& task, bool runs_commands) {
  const auto& what = task.what;
  if (what.wasm_hash.empty() && what.task.empty() && what.command.empty())
    return "the task has none of wasm_hash, task and command";
  if (what.seconds > assigned_seconds_max || what.memory_mb > assigned_memory_mb_max)
    return "the task's seconds or memory_mb are out of range";
  if (!std::ranges::all_of(task.content, is_assigned_hash))
    return "the task names a module or a file by something that is not a SHA-256";
  if (what.command.empty()) return {};
  if (!runs_commands) return "this worker takes no trainings";
  const auto& verb = what.command.front();
  if (verb != "run" && verb != "sweep" && verb != "evaluate")
    return "a command begins with run, sweep or evaluate";
  return {};
}

assigned_task parse_assigned_task(const std::string& text, bool runs_commands) {
  assigned_task task{.text = text, .hash = sha256(text)};
  try {
    task.what = job_from(parse_object(text));
  } catch (const job_error& error) {
    task.problem = std::string("this worker cannot read the task: ") + error.what();
    return task;
  }
  if (!task.what.wasm_hash.empty()) task.content.push_back(task.what.wasm_hash);
  if (!task.what.command.empty()) {  // other tasks cannot read files
    for (const auto& file : task.what.files) task.content.push_back(file.second);
  }
  task.problem = assigned_task_problem(task, runs_commands);
  return task;
}

}  // namespace

std::shared_ptr<const assigned_task> task_cache::parse(const std::string& text) {
  const auto known =
      std::ranges::find_if(recent_, [&](const auto& task) { return task->text == text; });
  if (known != recent_.end()) {
    recent_.splice(recent_.begin(), recent_, known);
  } else {
    recent_.push_front(std::make_shared<assigned_task>(parse_assigned_task(text, runs_commands_)));
    if (recent_.size() > tasks_max) recent_.pop_back();
  }
  return recent_.front();
}

}  // namespace starling::actors

#include "deploy/python/run/run_thread_driver.hpp"

#include <chrono>
#include <future>
#include <optional>
#include <thread>
#include <utility>

#include "messages/threads/thread_driver.hpp"

namespace starling::python {

namespace {

constexpr std::chrono::milliseconds signal_check_period{50};
/// How long an interrupted call may take to return, and then again when the interpreter exits.
constexpr std::chrono::seconds interrupted_call_max{2};

using pending_run = std::shared_future<run_result>;

bool ends_within(const pending_run& run, std::chrono::milliseconds period) {
  const gil_release unlocked;
  return run.wait_for(period) == std::future_status::ready;
}

object wait_at_exit(const object& arguments) {
  ends_within(from_capsule<pending_run>(arguments[0], "starling.run"), interrupted_call_max);
  return {};
}

void leave_in_background(const pending_run& run) {
  static PyMethodDef entry = function_entry<wait_at_exit>("wait_at_exit");
  const auto wait = object::steal(PyCFunction_NewEx(&entry, nullptr, nullptr));
  const auto capsule = to_capsule(std::make_unique<pending_run>(run), "starling.run");
  object::import("atexit").attribute("register")(wait, capsule);
}

/// False where an interrupted call does not return.
bool wait_for_end(const pending_run& run, trouble& errors) {
  std::optional<std::chrono::steady_clock::time_point> give_up_at;
  while (!ends_within(run, signal_check_period)) {
    try {
      if (PyErr_CheckSignals() != 0) throw python_error();
    } catch (...) {
      errors.keep();
    }
    if (!errors.flag()) continue;
    const auto now = std::chrono::steady_clock::now();
    if (!give_up_at) {
      errors.interrupt_calls();
      give_up_at = now + interrupted_call_max;
    }
    if (now >= *give_up_at && errors.any_call()) return false;
  }
  return true;
}

}  // namespace

run_result run_on_thread(std::function<run_result()> run, trouble& errors) {
  std::packaged_task<run_result()> task([run = std::move(run)]() mutable {
    return std::exchange(run, nullptr)();  // releases what it owns before the result is ready
  });
  const pending_run pending = task.get_future();
  auto worker = messages::start_thread(std::move(task));
  if (wait_for_end(pending, errors)) {
    worker.join();
  } else {
    worker.detach();
    leave_in_background(pending);
  }
  errors.rethrow();
  return pending.get();
}

}  // namespace starling::python

// Runs a swarm for Python.

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "deploy/library/guest_seat_driver.hpp"
#include "deploy/library/training.hpp"
#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/python/options_driver.hpp"
#include "deploy/python/python_member_driver.hpp"
#include "deploy/python/python_objective_driver.hpp"
#include "deploy/python/results_driver.hpp"

namespace starling::python {

namespace {

std::vector<double> numbers_of(const object& source) {
  const contiguous_array<double> numbers(source);
  return {numbers.values().begin(), numbers.values().end()};
}

/// Members and objectives of the program's own.
actors::plug_ins plug_ins_of(const object& options, const std::shared_ptr<trouble>& told) {
  actors::plug_ins own;
  if (options.has("objective")) {
    const auto bounds = options.at("bounds");
    own.objective = std::make_shared<python_objective>(
        options.at("objective"),
        optimizers::search_space{numbers_of(bounds[0]), numbers_of(bounds[1])},
        options.at("batched").as_bool(), told);
  }
  if (!options.has("member")) return own;
  const auto member = [make = share(options.at("member")), told](messages::node_id node,
                                                                 const messages::tensor& start) {
    const gil_acquire gil;
    try {
      return std::make_unique<python_member>((*make)(node.value), start, told);
    } catch (...) {
      told->keep();
      return std::make_unique<python_member>(object(), start, told);
    }
  };
  const auto start = tensor_of(options.at("start"));
  own.external_clients = true;
  if (options.at("shares_model").as_bool()) {
    own.learner = [member, start](const optimizers::learning_task& task,
                                  const optimizers::learner_options& learner) {
      const std::optional<messages::tensor> given = task.start;
      return member(learner.node, given.value_or(start));
    };
  } else {
    own.strategies = [member, start](messages::node_id node) { return member(node, start); };
  }
  return own;
}

/// Calls a Python callback from any thread; what it raises ends the run.
template <class MakeArgument>
void notify(const object& callback, trouble& told, const MakeArgument& make_argument) {
  const gil_acquire gil;
  try {
    if (!callback.is_none()) callback(make_argument());
  } catch (...) {
    told.keep();
  }
}

void set_up(training& t, const object& options, const std::shared_ptr<trouble>& told) {
  t.stop_when(told->flag()).virtual_time(options.at("virtual_time").as_bool());
  if (options.has("threads")) t.threads(options.at("threads").as_count());
  if (options.has("report")) t.report(options.at("report").as_text());
  if (options.has("metrics")) t.metrics(options.at("metrics").as_text());
  if (options.has("resume")) t.resume(options.at("resume").as_text());
  if (options.has("start_from")) t.start_from(options.at("start_from").as_text());
  if (options.has("on_round")) {
    t.on_round([told, callback = share(options.at("on_round"))](const round_report& report) {
      notify(*callback, *told, [&] { return dict_of(report); });
    });
  }
  t.on_news([told, on_news = share(options.at("on_news")),
             on_warning = share(options.at("on_warning"))](const run_news& news) {
    const auto text = [&] { return to_python(news.text); };
    notify(*on_news, *told, text);
    if (news.what == run_news::kind::warning) notify(*on_warning, *told, text);
  });
}

/// Runs beside the interpreter, which others may use, and listens to Ctrl-C.
run_result run_beside(training& t, trouble& told) {
  std::optional<run_result> result;
  std::exception_ptr failed;
  std::mutex mutex;
  std::condition_variable ended;
  bool over = false;
  std::thread runs([&] {
    try {
      result = t.run();
    } catch (...) {
      failed = std::current_exception();
    }
    const std::lock_guard lock(mutex);
    over = true;
    ended.notify_all();
  });
  {
    const gil_release unlocked;
    std::unique_lock lock(mutex);
    while (!ended.wait_for(lock, std::chrono::milliseconds(100), [&] { return over; })) {
      lock.unlock();
      {
        const gil_acquire gil;
        try {
          if (PyErr_CheckSignals() != 0) throw python_error();
        } catch (...) {
          told.keep();
        }
      }
      lock.lock();
    }
  }
  runs.join();
  told.rethrow();
  if (failed) std::rethrow_exception(failed);
  return *std::move(result);
}

object run(const object& arguments) {
  const auto options = arguments[2];
  const auto told = std::make_shared<trouble>();
  std::optional<deploy::guest_seat> seat;
  if (options.has("ticket")) seat.emplace(options.at("ticket").as_text());
  const auto read = read_options(arguments[0].as_text(),
                                 seat ? seat->swarm_file().string() : arguments[1].as_text());
  try {
    training t(read.options, plug_ins_of(options, told), {});
    set_up(t, options, told);
    if (seat) {
      auto host = seat->host(host_flags_of(options));
      t.as_host(host.name, host);
    } else if (options.has("host")) {
      t.as_host(options.at("host").as_text(), host_flags_of(options));
    }
    return dict_of(run_beside(t, *told));
  } catch (const invalid_swarm& e) {
    throw std::invalid_argument(message_of(deploy::error_at(read, e.key(), e.what())));
  }
}

object names_model(const object& arguments) {
  const auto read = read_options("[]", arguments[0].as_text());
  return to_python(read.positions.contains("model") || read.positions.contains("model.kind"));
}

}  // namespace

PyMethodDef* run_functions() {
  static PyMethodDef functions[] = {
      function_entry<run>("run"), function_entry<names_model>("names_model"), {}};
  return functions;
}

}  // namespace starling::python

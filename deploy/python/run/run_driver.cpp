// Runs a swarm for Python.

#include <iostream>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "deploy/config/defaults.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/library/guest_seat_driver.hpp"
#include "deploy/library/process/event_writer_driver.hpp"
#include "deploy/library/training.hpp"
#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/python/options_driver.hpp"
#include "deploy/python/results_driver.hpp"
#include "deploy/python/run/describe_driver.hpp"
#include "deploy/python/run/handle_driver.hpp"
#include "deploy/python/run/python_environment_driver.hpp"
#include "deploy/python/run/python_member_driver.hpp"
#include "deploy/python/run/python_objective_driver.hpp"
#include "deploy/python/run/python_rule_driver.hpp"
#include "deploy/python/run/run_thread_driver.hpp"
#include "deploy/report/memory_report.hpp"
#include "optimizers/core/data/memory_column.hpp"
#include "optimizers/core/machine/cores_driver.hpp"

namespace starling::python {

namespace {

std::vector<double> numbers_of(const object& source) {
  const contiguous_array<double> numbers(source);
  return {numbers.values().begin(), numbers.values().end()};
}

bool supports(const object& options, std::string_view feature) {
  if (!options.has("supports")) return false;
  for (const auto& name : options.at("supports").as_vector()) {
    if (name.as_text() == feature) return true;
  }
  return false;
}

/// The option "layout" lists the name, the offset and the size of each array, and whether it holds
/// running statistics.
void add_layout(actors::plug_ins& own, const object& options) {
  if (options.has("arrays")) own.python_arrays = options.at("arrays").as_text();
  if (!options.has("layout")) return;
  for (const auto& part : options.at("layout").as_vector()) {
    own.layout.push_back(
        {part[0].as_text(), part[1].as_count(), {part[2].as_count()}, part[3].as_bool()});
    if (own.layout.back().observed) own.running_statistics.push_back(own.layout.back());
  }
}

std::shared_ptr<member_context> context_of(const object& options, const char* maker,
                                           const std::shared_ptr<trouble>& errors) {
  auto context = std::make_shared<member_context>();
  context->make = share(options.at(maker));
  context->on_warning = share(options.at("on_warning"));
  context->rows = share(options.at("rows"));
  context->errors = errors;
  return context;
}

void add_members(actors::plug_ins& own, const object& options,
                 const std::shared_ptr<trouble>& errors) {
  const auto context = context_of(options, "member", errors);
  own.external_clients = true;
  own.clients_apply_fedprox = supports(options, "fedprox");
  own.clients_flip_labels = supports(options, "label_flip");
  const auto start = tensor_of(options.at("start"));
  if (!options.at("shares_model").as_bool()) {
    own.initial = start;
    add_layout(own, options);
    if (options.has("fingerprints")) {
      for (const auto& one : options.at("fingerprints").as_vector())
        own.fingerprints[one[0].as_text()] = one[1].as_text();
    }
    own.clients_apply_scaffold = supports(options, "scaffold");
    own.clients_clip_rows = supports(options, "row_privacy");
    own.lone_clients = [lone = context_of(options, "lone_member", errors),
                        start](messages::node_id node) {
      return std::make_unique<python_member>(lone, node, start);
    };
    own.strategies = [context, start](messages::node_id node) {
      return std::make_unique<python_member>(context, node, start);
    };
    return;
  }
  own.learner = [context](const optimizers::learning_task& task,
                          const optimizers::learner_options& learner) {
    return std::make_unique<python_member>(context, learner.node, task.start);
  };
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
  if (options.has("environment"))
    own.environment = python_environments(options.at("environment"), told);
  if (options.has("rule")) {
    own.rules = python_rules(options.at("rule"), told);
    own.byzantine = options.at("rule").attribute("byzantine").as_count();
  }
  if (options.has("member")) add_members(own, options, told);
  return own;
}

/// Calls a Python callback from any thread, unless the run is ending; what it raises ends the run.
template <class MakeArgument>
void notify(const object& callback, trouble& told, const MakeArgument& make_argument) {
  const gil_acquire gil;
  try {
    if (!callback.is_none() && !told.flag()) callback(make_argument());
  } catch (...) {
    told.keep();
  }
}

/// Also for a run that is ending with an exception, whose report is still written.
std::map<std::string, std::string> report_files_of(const object& make, trouble& told,
                                                   const run_result& result) {
  const gil_acquire gil;
  try {
    std::map<std::string, std::string> files;
    for (const auto& file : make(dict_of(result)).attribute("items")().as_vector()) {
      const auto content = file[1];
      files[file[0].as_text()].assign(reinterpret_cast<const char*>(content.as_bytes().data()),
                                      content.as_bytes().size());
    }
    return files;
  } catch (...) {
    told.keep();
    return {};
  }
}

void set_up(training& t, const object& options, const std::shared_ptr<trouble>& told) {
  t.stop_when(told->flag()).virtual_time(options.at("virtual_time").as_bool());
  if (options.has("threads")) t.threads(options.at("threads").as_count());
  if (options.has("report")) t.report(options.at("report").as_text());
  if (options.has("signing_key")) t.signing_key(options.at("signing_key").as_text());
  if (options.has("report_files")) {
    t.report_files([told, make = share(options.at("report_files"))](const run_result& result) {
      return report_files_of(*make, *told, result);
    });
  }
  if (options.has("metrics")) t.metrics(options.at("metrics").as_text());
  if (options.has("resume")) t.resume(options.at("resume").as_text());
  if (options.has("start_from") && !options.at("started_from_model").as_bool()) {
    t.start_from(options.at("start_from").as_text());
  }
  if (options.has("loaded_model")) t.started_from(options.at("loaded_model").as_text());
  if (options.has("events"))
    t.on_event(deploy::event_writer(static_cast<int>(options.at("events").as_count())));
  if (options.has("background_checkpoints")) {
    const bool all = options.at("background_checkpoints").as_text() == "all";
    t.pace_checkpoints(all ? checkpoint_pace::all : checkpoint_pace::latest);
  }
  if (options.has("on_round")) {
    t.on_round([told, callback = share(options.at("on_round"))](const round_report& report) {
      notify(*callback, *told, [&] { return dict_of(report); });
    });
  }
  t.on_news([told, on_news = share(options.at("on_news")),
             on_warning = share(options.at("on_run_warning"))](const run_news& news) {
    const auto text = [&] { return to_python(news.text); };
    notify(*on_news, *told, text);
    if (news.moves_files) std::cerr << news.text + '\n';
    const bool hosts_differ =
        news.why.cause == run_cause::settings_differ || news.why.cause == run_cause::host_rejected;
    if (news.what == run_news::kind::warning || hosts_differ) notify(*on_warning, *told, text);
  });
}

/// Copies (name, cells) pairs, whose cells are a list of texts or an array of numbers.
std::shared_ptr<const std::vector<optimizers::memory_column>> columns_of(const object& table) {
  auto columns = std::make_shared<std::vector<optimizers::memory_column>>();
  for (const auto& column : table.as_vector()) {
    auto& own = columns->emplace_back(optimizers::memory_column{column[0].as_text()});
    if (!PyList_Check(column[1].get())) {
      own.numbers = numbers_of(column[1]);
      continue;
    }
    for (const auto& cell : column[1].as_vector()) own.texts.push_back(cell.as_text());
  }
  return columns;
}

/// The arguments (text, file, options) of `run` and `describe`.
struct run_arguments {
  explicit run_arguments(const object& arguments)
      : options(arguments[2]),
        seat(options.has("ticket")
                 ? std::make_shared<deploy::guest_seat>(options.at("ticket").as_text())
                 : nullptr),
        file(read_options(arguments[0].as_text(),
                          seat ? seat->swarm_file().string() : arguments[1].as_text())),
        host(seat ? seat->host(host_flags_of(options)) : host_flags_of(options)) {
    if (auto& script = file.options.script; script.enabled() && script.python.empty())
      script.python = object::import("sys").attribute("executable").as_text();
  }

  [[noreturn]] void reject(const invalid_swarm& error) const {
    throw attributed_error<std::invalid_argument>(
        error.origin, message_of(deploy::error_at(file, error.key(), error.what())));
  }

  object options;
  std::shared_ptr<deploy::guest_seat> seat;
  deploy::swarm_file file;
  deploy::host_flags host;
};

object run(const object& arguments) {
  const run_arguments given(arguments);
  const auto told = std::make_shared<trouble>();
  try {
    auto options = given.file.options;
    if (given.options.has("table"))
      std::get<dataset::csv>(options.data).in_memory = columns_of(given.options.at("table"));
    auto own = plug_ins_of(given.options, told);
    if (given.options.has("default_optimizer"))
      deploy::choose_default_optimizer(options, deploy::use_of_swarm(own));
    training t(std::move(options), std::move(own), {});
    set_up(t, given.options, told);
    if (given.seat || given.options.has("host")) t.as_host(given.host.name, given.host);
    if (given.options.has("on_handle")) {
      const auto handle = std::make_shared<running_swarm>(t.start());
      notify(given.options.at("on_handle"), *told, [&] { return handle_capsule(handle); });
      return dict_of(run_on_thread([handle, seat = given.seat] { return handle->wait(); }, *told));
    }
    auto whole = [t = std::move(t), seat = given.seat]() mutable { return t.run(); };
    return dict_of(run_on_thread(std::move(whole), *told));
  } catch (const invalid_swarm& error) {
    given.reject(error);
  }
}

object describe(const object& arguments) {
  const run_arguments given(arguments);
  try {
    return description_of(given.file, given.host.name);
  } catch (const invalid_swarm& error) {
    given.reject(error);
  }
}

/// Arguments: text, file, options, parameters. Returns JSON.
object estimate_memory(const object& arguments) {
  const run_arguments given(arguments);
  const auto threads = given.options.at("threads").as_count();
  const actors::forecast_options how{.threads = threads > 0 ? threads : optimizers::usable_cores(),
                                     .client_parameters = arguments[3].as_count()};
  try {
    const auto& options = given.file.options;
    const auto own = plug_ins_of(given.options, std::make_shared<trouble>());
    const auto json = [&] {
      const gil_release unlocked;
      return deploy::memory_json(
          actors::forecast_memory(options, deploy::plug_ins_for(options, own), how));
    }();
    return to_python(json);
  } catch (const invalid_swarm& error) {
    given.reject(error);
  }
}

object names_model(const object& arguments) {
  return to_python(has_model_section(read_options("[]", arguments[0].as_text())));
}

object count_usable_cores(const object& /*arguments*/) {
  return to_python(optimizers::usable_cores());
}

}  // namespace

PyMethodDef* run_functions() {
  static PyMethodDef functions[] = {function_entry<run>("run"),
                                    function_entry<describe>("describe"),
                                    function_entry<estimate_memory>("estimate_memory"),
                                    function_entry<names_model>("names_model"),
                                    function_entry<count_usable_cores>("usable_cores"),
                                    {}};
  return functions;
}

}  // namespace starling::python

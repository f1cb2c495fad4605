// What the package `starling` is made of; its own modules, beside this, are for people.

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <pybind11/pybind11.h>

#include "actors/jury/thread_workers_driver.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "deploy/config/overrides.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/guest_seat_driver.hpp"
#include "deploy/library/saved_model.hpp"
#include "deploy/library/training.hpp"
#include "deploy/python/arrays.hpp"
#include "deploy/python/python_member_driver.hpp"
#include "deploy/python/python_objective_driver.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/held_out/held_out_json.hpp"
#include "optimizers/datasets/catalogue/load.hpp"

namespace starling::python {

namespace {

/// Keyword arguments that may be missing or None.
class wishes {
 public:
  explicit wishes(py::dict said) : said_(std::move(said)) {}

  [[nodiscard]] py::object at(const char* name) const {
    return said_.contains(name) ? py::object(said_[name]) : py::none();
  }
  [[nodiscard]] bool has(const char* name) const { return !at(name).is_none(); }
  template <class T>
  [[nodiscard]] T get(const char* name, T otherwise) const {
    return has(name) ? at(name).cast<T>() : std::move(otherwise);
  }
  [[nodiscard]] std::string text(const char* name) const {
    return has(name) ? std::string(py::str(at(name))) : std::string();
  }

 private:
  py::dict said_;
};

py::dict dict_of(const std::map<std::string, double>& figures) {
  py::dict out;
  for (const auto& [name, value] : figures) out[py::str(name)] = value;
  return out;
}

py::dict dict_of(const round_report& r) {
  py::dict out;
  out["round"] = r.round;
  out["loss"] = r.loss;
  out["accuracy"] = r.accuracy;
  out["accuracy_min"] = r.accuracy_min;
  out["accuracy_max"] = r.accuracy_max;
  out["train_loss"] = r.train_loss;
  out["accepted"] = r.accepted;
  out["refused"] = total(r.refused);
  out["nodes"] = r.live_nodes;
  out["seconds"] = r.seconds;
  out["bytes"] = r.bytes;
  for (const auto& [name, value] : r.metrics) out[py::str(name)] = value;
  return out;
}

py::dict dict_of(const run_result& r) {
  py::dict out;
  out["name"] = r.name;
  out["nodes"] = r.nodes;
  out["rounds"] = r.rounds;
  out["stopped_by"] = std::string(to_string(r.stopped_by));
  out["succeeded"] = r.succeeded();
  out["detail"] = r.detail;
  out["loss"] = r.loss;
  out["accuracy"] = r.accuracy;
  out["accuracy_min"] = r.accuracy_min;
  out["seconds"] = r.seconds;
  out["bytes_sent"] = r.bytes_sent;
  out["model_hash"] = r.model_hash;
  out["trace_hash"] = r.trace_hash;
  out["metrics"] = dict_of(r.metrics);
  py::list adversaries;
  for (const auto node : r.adversaries) adversaries.append(node.value);
  out["adversaries"] = adversaries;
  py::list counted;
  for (const auto& one : r.counted.mean) counted.append(one.counted());
  out["counted"] = counted;
  py::list rounds;
  for (const auto& one : r.per_round) rounds.append(dict_of(one));
  out["history"] = rounds;
  if (r.held_out) {  // as run.json has it; the member begins with a comma
    const auto object = '{' + deploy::held_out_member(r.held_out.get()).substr(1) + '}';
    out["held_out"] = py::module_::import("json").attr("loads")(object)["held_out"];
  }
  out["model"] = view_of(r.model);
  return out;
}

/// Without a place where there is no file, but words of a program.
std::string sentence_of(deploy::config_error error) {
  if (error.file.empty()) error.line = 0;
  return to_string(error);
}

deploy::swarm_file read_options(const std::string& text, const std::string& file) {
  auto read = file.empty() ? deploy::read_swarm_text(text, "", ".") : [&] {
    std::vector<deploy::override_value> sets;
    for (const py::handle one : py::module_::import("json").attr("loads")(text)) {
      auto parsed = deploy::parse_set(one.cast<std::string>());
      if (!parsed) throw py::value_error(sentence_of(parsed.error()));
      sets.push_back(*std::move(parsed));
    }
    return deploy::read_swarm_file(file, sets);
  }();
  if (!read) throw py::value_error(sentence_of(read.error()));
  return *std::move(read);
}

deploy::host_flags host_of(const wishes& w) {
  return {.name = w.text("host"),
          .key = w.text("key"),
          .data = w.text("data"),
          .listen = w.text("listen"),
          .certificate = w.text("certificate"),
          .tls_key = w.text("tls_key"),
          .authority = w.text("authority")};
}

/// Members and objectives of the program's own.
actors::plug_ins plug_ins_of(const wishes& w, const std::shared_ptr<trouble>& told) {
  actors::plug_ins own;
  if (w.has("objective")) {
    const auto bounds = w.at("bounds").cast<py::tuple>();
    const auto side = [&](std::size_t i) {
      std::vector<double> all;
      for (const py::handle x : bounds[i]) all.push_back(x.cast<double>());
      return all;
    };
    own.objective = std::make_shared<python_objective>(w.at("objective"),
                                                       optimizers::search_space{side(0), side(1)},
                                                       w.get("batched", false), told);
  }
  if (!w.has("member")) return own;
  // The interpreter's lock is taken wherever this is copied or let go.
  const auto make = std::shared_ptr<py::object>(new py::object(w.at("member")), [](py::object* o) {
    const py::gil_scoped_acquire lock;
    delete o;
  });
  const auto member = [make, told](messages::node_id node, const messages::tensor& start,
                                   const std::optional<messages::tensor>& given) {
    const py::gil_scoped_acquire lock;
    try {
      return std::make_unique<python_member>((*make)(node.value), given.value_or(start), told);
    } catch (...) {
      told->keep();
      return std::make_unique<python_member>(py::none(), start, told);
    }
  };
  const auto start = tensor_of(w.at("start"));
  own.external_clients = true;
  if (w.get("shares_model", false)) {
    own.learner = [member, start](const optimizers::learning_task& task,
                                  const optimizers::learner_options& o)
        -> std::unique_ptr<optimizers::strategy> { return member(o.node, start, task.start); };
  } else {
    own.strategies = [member,
                      start](messages::node_id node) -> std::unique_ptr<optimizers::strategy> {
      return member(node, start, std::nullopt);
    };
  }
  return own;
}

void set_up(training& t, const wishes& w, const std::shared_ptr<trouble>& told) {
  t.stop_when(told->flag()).virtual_time(w.get("virtual_time", false));
  t.threads(w.get<std::size_t>("threads", 0));
  if (w.has("report")) t.report(w.text("report"));
  if (w.has("metrics")) t.metrics(w.text("metrics"));
  if (w.has("resume")) t.resume(w.text("resume"));
  if (w.has("start_from")) t.start_from(w.text("start_from"));
  const auto call = [told](const py::object& callback, auto make_argument) {
    const py::gil_scoped_acquire lock;
    try {
      callback(make_argument());
    } catch (...) {
      told->keep();
    }
  };
  // Whoever runs holds both until the end.
  if (const auto callback = w.at("on_round"); !callback.is_none()) {
    t.on_round([call, callback = callback.ptr()](const round_report& r) {
      call(py::reinterpret_borrow<py::object>(callback), [&] { return dict_of(r); });
    });
  }
  t.on_news(
      [call, news = w.at("on_news").ptr(), warn = w.at("on_warning").ptr()](const run_news& n) {
        for (PyObject* callback : {news, n.what == run_news::kind::warning ? warn : Py_None}) {
          if (callback == Py_None) continue;
          const py::gil_scoped_acquire lock;
          call(py::reinterpret_borrow<py::object>(callback), [&] { return py::str(n.text); });
        }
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
    const py::gil_scoped_release free;
    std::unique_lock lock(mutex);
    while (!ended.wait_for(lock, std::chrono::milliseconds(100), [&] { return over; })) {
      lock.unlock();
      {
        const py::gil_scoped_acquire own;
        try {
          if (PyErr_CheckSignals() != 0) throw py::error_already_set();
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

py::dict run(const std::string& text, const std::string& file, const py::dict& said) {
  const wishes w(said);
  const auto told = std::make_shared<trouble>();
  std::optional<deploy::guest_seat> seat;
  if (w.has("ticket")) seat.emplace(w.text("ticket"));
  const auto read = read_options(text, seat ? seat->swarm_file().string() : file);
  try {
    training t(read.options, plug_ins_of(w, told), {});
    set_up(t, w, told);
    if (seat) {
      auto host = seat->host(host_of(w));
      t.as_host(host.name, host);
    } else if (w.has("host")) {
      t.as_host(w.text("host"), host_of(w));
    }
    return dict_of(run_beside(t, *told));
  } catch (const invalid_swarm& e) {
    throw py::value_error(sentence_of(deploy::error_at(read, e.key(), e.what())));
  }
}

bool names_model(const std::string& file) {
  const auto read = read_options("[]", file);
  return read.positions.contains("model") || read.positions.contains("model.kind");
}

py::tuple aggregate(const floats& updates, const std::string& text, std::size_t byzantine,
                    const py::object& trusted, std::size_t threads) {
  if (updates.ndim() != 2) throw py::value_error("updates are a matrix: one row for each member");
  const auto read = read_options(text, "");
  auto made = aggregation::make_rule(read.options.aggregation);
  if (!made) throw py::value_error(made.error());
  const auto n = static_cast<std::size_t>(updates.shape(0));
  const auto d = static_cast<std::size_t>(updates.shape(1));
  aggregation::round_context context;
  context.byzantine = byzantine;
  context.seed = read.options.seed;
  if (!trusted.is_none()) context.trusted = messages::node_id{trusted.cast<std::uint32_t>()};
  if (const auto why = aggregation::refuse_illegal(**made, n, byzantine)) {
    throw py::value_error(*why);
  }
  std::optional<messages::result<messages::combination, aggregation::rule_error>> combined;
  {
    const py::gil_scoped_release free;
    std::vector<messages::contribution> rows;
    for (std::size_t i = 0; i < n; ++i) {
      rows.push_back({messages::node_id{static_cast<std::uint32_t>(i)},
                      messages::tensor(std::span(updates.data() + i * d, d)),
                      messages::sample_count{1}, 1, 0});
    }
    const actors::thread_workers workers(threads);
    context.threads = &workers;
    combined = (*made)->combine(rows, context);
  }
  if (!*combined) {
    throw py::value_error("the rule cannot do without rows that are not finite: " +
                          std::string(to_string(combined->error())));
  }
  py::list weights;
  for (const double weight : (*combined)->weights) weights.append(weight);
  return py::make_tuple(view_of((*combined)->parameters), weights);
}

py::tuple part_of(const optimizers::dataset& from) {
  const auto n = static_cast<py::ssize_t>(from.size());
  std::vector<py::ssize_t> shape{n};
  for (const std::size_t extent : from.shape) shape.push_back(static_cast<py::ssize_t>(extent));
  if (from.shape.empty()) shape.push_back(static_cast<py::ssize_t>(from.features));
  const py::array_t<float> inputs(shape, from.inputs.data());
  if (from.classes == 0) return py::make_tuple(inputs, py::array_t<float>(n, from.targets.data()));
  py::array_t<std::int64_t> labels(n);
  std::ranges::transform(from.targets, labels.mutable_data(),
                         [](float y) { return static_cast<std::int64_t>(y); });
  return py::make_tuple(inputs, labels);
}

/// What the section `data` names: inputs and targets to learn from, and those held out.
py::tuple load_data(const std::string& text) {
  const auto read = read_options(text, "");
  const auto data = optimizers::load(read.options.data, read.options.seed);
  if (!data) throw py::value_error(optimizers::to_string(data.error()));
  return py::make_tuple(part_of(*data->train),
                        data->test ? py::object(part_of(*data->test)) : py::none());
}

py::list printable_list(const std::vector<std::string>& texts) {
  py::list out;
  for (const auto& text : texts) out.append(deploy::printable(text));
  return out;
}

/// A model that a run has left.
py::dict predict(const saved_model& model, const floats& examples, const std::string& site) {
  const auto said = model.predict({examples.data(), examples.data() + examples.size()}, site);
  py::dict out;
  py::list classes;
  for (const auto& name : said.classes) classes.append(name);
  out["classes"] = classes;
  out["warnings"] = printable_list(said.warnings);
  out["answers"] = view_of(messages::tensor(std::span(said.answers)));
  out["probabilities"] = view_of(messages::tensor(std::span(said.probabilities)));
  return out;
}

}  // namespace

PYBIND11_MODULE(_native, m) {
  m.def("run", &run);
  m.def("names_model", &names_model);
  m.def("aggregate", &aggregate);
  m.def("load_data", &load_data);
  py::class_<saved_model>(m, "SavedModel")
      .def(py::init([](const std::string& path) { return std::make_unique<saved_model>(path); }))
      .def("predict", &predict, py::arg("examples"), py::arg("site") = "")
      .def_property_readonly(
          "warnings", [](const saved_model& model) { return printable_list(model.warnings()); })
      .def_property_readonly("inputs", &saved_model::inputs)
      .def_property_readonly("parameters", [](const saved_model& model) {
        return view_of(model.details().parameters);
      });
}

}  // namespace starling::python

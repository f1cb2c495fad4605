// Networks and the start exchange for starling/calls.py. Functions that wait do so for a short
// time and without the GIL; Python calls them again, and handles signals in between.

#include <atomic>
#include <chrono>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/network/host/bans/ban_text.hpp"
#include "deploy/library/calls/network_driver.hpp"
#include "deploy/library/guest_seat_driver.hpp"
#include "deploy/library/start_exchange_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/python/options_driver.hpp"

namespace starling::python {

namespace {

/// Values that threads without the GIL leave for one that has it. Couriers must never wait for the
/// GIL, which a handler may hold for minutes.
template <class Value>
class handover {
 public:
  void push(Value value) {
    const std::lock_guard lock(mutex_);
    values_.push_back(std::move(value));
  }
  std::vector<Value> take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(values_, {});
  }

 private:
  std::mutex mutex_;
  std::vector<Value> values_;
};

handover<PyObject*>& unused_payloads() {
  static auto* const all = new handover<PyObject*>;  // threads may outlive static objects
  return *all;
}

void release_unused_payloads() {
  for (PyObject* bytes : unused_payloads().take()) Py_DecRef(bytes);
}

struct release_payload_later {
  void operator()(PyObject* bytes) const { unused_payloads().push(bytes); }
};

/// Refers to a `bytes` object without a copy.
actors::payload payload_of(object bytes) {
  const auto content = bytes.as_bytes();
  return {std::shared_ptr<PyObject>(bytes.release(), release_payload_later{}), content};
}

object bytes_of(const actors::payload& payload) {
  if (std::get_deleter<release_payload_later>(payload.owner) == nullptr) {
    return to_bytes(payload.bytes);
  }
  return object::borrow(static_cast<PyObject*>(const_cast<void*>(payload.owner.get())));
}

/// The swarm and the host that `text`, `file` and `options` describe, as for `run`.
struct described_host {
  explicit described_host(const object& arguments) {
    const auto options = arguments[2];
    const auto path = arguments[1].as_text();
    if (options.has("ticket")) seat.emplace(options.at("ticket").as_text());
    file = read_options(arguments[0].as_text(), seat ? seat->swarm_file().string() : path);
    if (seat) {
      host = seat->host(host_flags_of(options));
    } else if (options.has("host")) {
      host = host_flags_of(options);
      if (!path.empty()) host->bans = actors::default_ban_file(path);
    }
  }

  [[nodiscard]] auto error(const invalid_swarm& wrong) const {
    return attributed_error<std::invalid_argument>(
        wrong.origin, message_of(deploy::error_at(file, wrong.key(), wrong.what())));
  }

  std::optional<deploy::guest_seat> seat;
  deploy::swarm_file file;
  std::optional<deploy::host_flags> host;
};

struct python_network {
  actors::payload handle(std::uint32_t node, const actors::payload& request) {
    const gil_acquire gil;
    release_unused_payloads();
    const auto argument = bytes_of(request);
    if (stopped) throw std::runtime_error("the network is closed");
    const auto thread = PyThread_get_thread_ident();
    handler_threads.insert(thread);
    PyObject* result = PyObject_CallFunction(handler.get(), "IO", node, argument.get());
    handler_threads.erase(thread);
    auto reply = object::steal(result);
    if (PyUnicode_Check(reply.get()) != 0) throw std::runtime_error(reply.as_text());
    return payload_of(std::move(reply));
  }

  // The GIL guards these three.
  object handler;  // returns bytes, or an error as str
  std::set<unsigned long> handler_threads;
  bool stopped = false;

  handover<std::string> news;
  std::optional<network> nodes;
};

/// The capsule's content. A network that was not closed is left running: its handlers may need the
/// GIL, and would wait for this thread for ever.
struct network_capsule {
  network_capsule() = default;
  network_capsule(const network_capsule&) = delete;
  network_capsule& operator=(const network_capsule&) = delete;
  ~network_capsule() {
    if (is_open) static_cast<void>(content.release());
  }

  std::unique_ptr<python_network> content = std::make_unique<python_network>();
  bool is_open = false;
};

constexpr const char* network_name = "starling.network";

python_network& network_in(const object& arguments) {
  release_unused_payloads();
  return *from_capsule<network_capsule>(arguments[0], network_name).content;
}

network::timeout timeout_of(const object& seconds) {
  return std::chrono::ceil<network::timeout>(std::chrono::duration<double>(seconds.as_double()));
}

template <class Function>
auto without_gil(const Function& function) {
  const gil_release unlocked;
  return function();
}

object network_open(const object& arguments) {
  const described_host described(arguments);
  auto capsule = std::make_unique<network_capsule>();
  auto& own = *capsule->content;
  own.handler = arguments[3];
  const auto warnings = std::make_shared<handover<std::string>>();
  const auto on_news = [&own, warnings](const run_news& news) {
    (news.what == run_news::kind::warning ? *warnings : own.news).push(news.text);
  };
  const network_options options{described.file.options, described.host,
                                arguments[2].at("threads").as_count(), on_news};
  try {
    const gil_release unlocked;
    own.nodes.emplace(options, [&own](std::uint32_t node, const actors::payload& request) {
      return own.handle(node, request);
    });
  } catch (const invalid_swarm& wrong) {
    throw described.error(wrong);
  }
  capsule->is_open = true;
  return tuple_of(to_capsule(std::move(capsule), network_name), own.nodes->size(),
                  own.nodes->local_nodes(), own.nodes->is_coordinator(), warnings->take());
}

object network_nodes(const object& arguments) {
  return to_python(network_in(arguments).nodes->nodes());
}

object network_send(const object& arguments) {
  const auto node = static_cast<std::uint32_t>(arguments[1].as_count());
  return to_python(network_in(arguments).nodes->send(node, payload_of(arguments[2])));
}

object network_receive(const object& arguments) {
  auto& nodes = *network_in(arguments).nodes;
  const auto limit = timeout_of(arguments[1]);
  std::vector<object> replies;
  for (auto& reply : without_gil([&] { return nodes.receive(limit); })) {
    const auto content = std::exchange(reply.content, {});
    replies.push_back(reply.error ? tuple_of(reply.id, reply.node, object(), *reply.error)
                                  : tuple_of(reply.id, reply.node, bytes_of(content), object()));
  }
  return to_python(replies);
}

object network_wait(const object& arguments) {
  static const std::map<std::string, bool (network::*)(network::timeout)> stages = {
      {"started", &network::wait_until_started},
      {"ended", &network::wait_until_ended},
      {"idle", &network::wait_until_idle}};
  auto& nodes = *network_in(arguments).nodes;
  const auto wait = stages.at(arguments[1].as_text());
  const auto limit = timeout_of(arguments[2]);
  return to_python(without_gil([&] { return (nodes.*wait)(limit); }));
}

object network_news(const object& arguments) {
  return to_python(network_in(arguments).news.take());
}

object network_stop(const object& arguments) {
  auto& own = network_in(arguments);
  own.nodes->stop(arguments[1].as_text());
  own.stopped = true;
  for (const auto thread : own.handler_threads) {
    PyThreadState_SetAsyncExc(thread, PyExc_KeyboardInterrupt);
  }
  return {};
}

object network_close(const object& arguments) {
  auto& capsule = from_capsule<network_capsule>(arguments[0], network_name);
  without_gil([&] { capsule.content->nodes->close(); });
  capsule.is_open = false;
  capsule.content->handler = {};
  release_unused_payloads();
  return {};
}

/// Passes news on and handles signals until `agreed` is ready.
void wait_for_start(const std::future<deploy::agreed_start>& agreed, handover<std::string>& news,
                    const object& on_news) {
  for (bool ready = false; !ready;) {
    ready = without_gil([&] { return agreed.wait_for(std::chrono::milliseconds(100)); }) ==
            std::future_status::ready;
    if (PyErr_CheckSignals() != 0) throw python_error();
    for (const auto& text : news.take()) {
      if (!on_news.is_none()) on_news(text);
    }
  }
}

object exchange_start(const object& arguments) {
  const described_host described(arguments);
  if (!described.host) throw std::invalid_argument("the start exchange needs a host or a ticket");
  const auto own = payload_of(arguments[3]);
  std::atomic<bool> interrupt{false};
  handover<std::string> news;
  auto agreed = std::async(std::launch::async, [&] {
    return deploy::exchange_start(described.file.options, *described.host, own, interrupt,
                                  [&](const run_news& one) { news.push(one.text); });
  });
  try {
    wait_for_start(agreed, news, arguments[2].at("on_news"));
    const auto [parameters, absent] = agreed.get();
    return tuple_of(parameters ? bytes_of(*parameters) : object(), absent);
  } catch (const invalid_swarm& wrong) {
    throw described.error(wrong);
  } catch (...) {
    interrupt = true;
    throw;
  }
}

object exchange_start_and_release(const object& arguments) {
  auto result = exchange_start(arguments);
  release_unused_payloads();
  return result;
}

object make_key(const object& arguments) {
  const auto seeds = deploy::fresh_seeds();
  const auto error = deploy::write_key_files(arguments[0].as_text(), seeds, false);
  if (!error.empty()) throw std::runtime_error(error);
  const messages::identity identity(seeds.signing, seeds.agreement);
  return to_python(messages::to_hex(identity.id().bytes()));
}

}  // namespace

PyMethodDef* calls_functions() {
  static PyMethodDef functions[] = {function_entry<network_open>("network_open"),
                                    function_entry<network_nodes>("network_nodes"),
                                    function_entry<network_send>("network_send"),
                                    function_entry<network_receive>("network_receive"),
                                    function_entry<network_wait>("network_wait"),
                                    function_entry<network_news>("network_news"),
                                    function_entry<network_stop>("network_stop"),
                                    function_entry<network_close>("network_close"),
                                    function_entry<exchange_start_and_release>("exchange_start"),
                                    function_entry<make_key>("make_key"),
                                    {}};
  return functions;
}

}  // namespace starling::python

// Agents for starling/agent.py. Every call into an agent runs without the GIL, because it may wait
// for a graph callback that needs it.

#include <unistd.h>

#include "actors/knowledge/agent/agent_report.hpp"
#include "deploy/library/agents/agent.hpp"
#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"

namespace starling::python {

namespace {

constexpr const char* agent_capsule_name = "starling.agent";

struct agent_capsule {
  struct contents {
    agent local;
    std::map<std::uint64_t, graph_watch> watches{};  ///< Guarded by the GIL.
    std::uint64_t last_watch = 0;
  };

  ~agent_capsule() {
    // A forked child has none of the threads for which the agent's destructor waits.
    if (::getpid() != process) static_cast<void>(held.release());
  }

  std::unique_ptr<contents> held;
  pid_t process = ::getpid();
};

agent_capsule& agent_capsule_in(const object& arguments) {
  return from_capsule<agent_capsule>(arguments[0], agent_capsule_name);
}

PyObject* python_type_of(knowledge::fault kind) {
  using enum knowledge::fault;
  if (kind == not_authorised || kind == banned) return PyExc_PermissionError;
  if (kind == storage) return PyExc_OSError;
  return kind == quota_exceeded ? PyExc_RuntimeError : PyExc_ValueError;
}

template <class Function>
auto agent_call_without_gil(const Function& function) try {
  const gil_release unlocked;
  return function();
} catch (const agent_error& error) {
  PyErr_SetObject(python_type_of(error.kind), to_python(error.what()).get());
  throw python_error();
}

/// Calls `function` with the agent in the first argument.
template <class Function>
auto with_agent(const object& arguments, const Function& function) {
  const auto& capsule = agent_capsule_in(arguments);
  if (::getpid() != capsule.process)
    throw std::runtime_error("an Agent cannot be used after fork; make a new process by spawn");
  return agent_call_without_gil([&] { return function(capsule.held->local); });
}

template <class Id>
Id id_from_python(const object& digits) {
  if (const auto id = messages::octets_from_hex<Id>(digits.as_text())) return *id;
  throw std::invalid_argument("an id is 64 hexadecimal digits");
}

template <class Id>
std::vector<Id> ids_from_python(const object& list) {
  std::vector<Id> ids;
  for (const auto& digits : list.as_vector()) ids.push_back(id_from_python<Id>(digits));
  return ids;
}

messages::duration agent_duration_from(const object& seconds) {
  return std::chrono::ceil<messages::duration>(std::chrono::duration<double>(seconds.as_double()));
}

std::vector<float> agent_vector_from(const object& numbers) {
  const contiguous_array<float> array(numbers);
  if (array.shape().size() != 1) throw std::invalid_argument("a vector has one axis");
  return {array.values().begin(), array.values().end()};
}

/// A link is a tuple that holds the node's name.
object field_to_python(const field_value& value) {
  if (const auto* flag = std::get_if<bool>(&value)) return to_python(*flag);
  if (const auto* number = std::get_if<double>(&value)) return to_python(*number);
  if (const auto* text = std::get_if<std::string>(&value)) return to_python(*text);
  if (const auto* link = std::get_if<node_link>(&value)) return tuple_of(link->node);
  return {};
}

field_value field_from_python(const object& value) {
  if (value.is_none()) return {};
  if (PyBool_Check(value.get()) != 0) return value.as_bool();
  if (PyUnicode_Check(value.get()) != 0) return value.as_text();
  if (PyTuple_Check(value.get()) != 0) return node_link{value[0].as_text()};
  return value.as_double();
}

object fields_to_python(const std::vector<field_entry>& entries) {
  auto fields = object::dict();
  for (const auto& entry : entries) fields.set(entry.field, field_to_python(entry.value));
  return fields;
}

object agent_open(const object& arguments) {
  const auto given = arguments[0];
  const auto text = [&](const char* name) { return given.at(name).as_text(); };
  agent_settings options{text("ticket"), text("folder"), text("name")};
  if (given.has("byzantine")) options.byzantine = given.at("byzantine").as_count();
  options.discount = given.at("discount").as_double();
  options.model = text("model");
  options.dimension = given.at("dimension").as_count();
  options.tiers = given.at("tiers").as_bool();
  options.sync_interval = agent_duration_from(given.at("sync_interval"));
  if (text("transport") == "shm") options.transport = agent_transport::shared_memory;
  options.authority = text("authority");
  options.agents_max = given.at("max_agents").as_count();
  options.step = given.at("step").as_double();
  options.reembed = given.at("reembed").as_bool();
  options.text_prefix = text("text_prefix");
  options.query_prefix = text("query_prefix");
  const auto url = text("url");
  const bool coordinates = given.at("coordinates").as_bool();
  auto capsule = std::make_unique<agent_capsule>();
  capsule->held =
      std::make_unique<agent_capsule::contents>(agent_capsule::contents{agent_call_without_gil([&] {
        if (coordinates) return agent::coordinator(options);
        return url.empty() ? agent(options) : agent::join(url, options);
      })});
  const auto& local = capsule->held->local;
  return tuple_of(to_capsule(std::move(capsule), agent_capsule_name),
                  messages::to_hex(local.id().bytes()), local.role());
}

object agent_learn(const object& arguments) {
  const auto state = arguments[1].as_text();
  const auto action = arguments[2].as_text();
  const auto reward = arguments[3].as_double();
  const auto next = arguments[4].as_text();
  with_agent(arguments, [&](agent& local) { local.learn(state, action, reward, next); });
  return {};
}

object agent_best(const object& arguments) {
  const auto state = arguments[1].as_text();
  std::vector<std::string> actions;
  for (const auto& action : arguments[2].as_vector()) actions.push_back(action.as_text());
  const auto best = with_agent(arguments, [&](agent& local) { return local.best(state, actions); });
  if (!best) return {};
  return tuple_of(best->action, best->value, best->confidence, best->authors, best->visits);
}

memory_metadata metadata_from_python(const object& pairs) {
  memory_metadata metadata;
  for (const auto& pair : pairs.as_vector())
    metadata[pair[0].as_text()] = field_from_python(pair[1]);
  return metadata;
}

object agent_remember(const object& arguments) {
  memory_content content;
  if (!arguments[1].is_none()) content.text = arguments[1].as_text();
  if (!arguments[2].is_none()) content.vector = agent_vector_from(arguments[2]);
  if (!arguments[3].is_none()) content.metadata = metadata_from_python(arguments[3]);
  const auto replaced = ids_from_python<memory_id>(arguments[4]);
  const auto id = with_agent(arguments, [&](agent& local) {
    return replaced.empty() ? local.store(content) : local.update(replaced.front(), content);
  });
  return to_python(messages::to_hex(id.bytes()));
}

object agent_forget(const object& arguments) {
  const auto ids = ids_from_python<memory_id>(arguments[1]);
  with_agent(arguments, [&](agent& local) { local.forget(ids); });
  return {};
}

object agent_memories(const object& arguments) {
  const memory_filter filter{ids_from_python<memory_id>(arguments[1]),
                             ids_from_python<author_id>(arguments[2]),
                             metadata_from_python(arguments[3]),
                             arguments[4].as_text(),
                             arguments[5].as_double(),
                             arguments[6].as_double(),
                             arguments[7].as_count(),
                             arguments[8].as_count()};
  std::vector<object> found;
  for (const auto& one :
       with_agent(arguments, [&](agent& local) { return local.memories(filter); })) {
    found.push_back(tuple_of(messages::to_hex(one.id.bytes()), one.text,
                             messages::to_hex(one.author.bytes()), one.time,
                             knowledge::metadata_to_json(one.metadata)));
  }
  return to_python(found);
}

object agent_recall(const object& arguments) {
  const bool embeds = PyUnicode_Check(arguments[1].get()) != 0;
  const auto text = embeds ? arguments[1].as_text() : "";
  const auto vector = embeds ? std::vector<float>() : agent_vector_from(arguments[1]);
  const auto count = arguments[2].as_count();
  const recall_options options{ids_from_python<author_id>(arguments[3]), arguments[4].as_count(),
                               arguments[5].as_bool(), metadata_from_python(arguments[6])};

  const auto memories = with_agent(arguments, [&](agent& local) {
    return embeds ? local.recall(text, count, options) : local.recall(vector, count, options);
  });
  std::vector<object> found;
  found.reserve(memories.size());
  for (const auto& one : memories) {
    found.push_back(tuple_of(one.text, static_cast<double>(one.cosine),
                             messages::to_hex(one.author.bytes()), one.precision, one.exact,
                             messages::to_hex(one.id.bytes()), one.time,
                             knowledge::metadata_to_json(one.metadata)));
  }
  return to_python(found);
}

object agent_put(const object& arguments) {
  const auto node = arguments[1].as_text();
  const auto field = arguments[2].as_text();
  const auto value = field_from_python(arguments[3]);
  with_agent(arguments, [&](agent& local) { local.graph(node).put(field, value); });
  return {};
}

object agent_get(const object& arguments) {
  const auto node = arguments[1].as_text();
  if (arguments[2].is_none()) {
    return fields_to_python(
        with_agent(arguments, [&](agent& local) { return local.read_fields(node); }));
  }
  const auto field = arguments[2].as_text();
  return field_to_python(
      with_agent(arguments, [&](agent& local) { return local.graph(node).get(field); }));
}

object agent_watch(const object& arguments) {
  const auto node = arguments[1].as_text();
  const auto report = [callback = share(arguments[2])](const std::vector<field_entry>& changes) {
    const gil_acquire gil;
    (*callback)(fields_to_python(changes));
  };
  auto watch = with_agent(arguments, [&](agent& local) { return local.graph(node).watch(report); });
  auto& held = *agent_capsule_in(arguments).held;
  held.watches.emplace(++held.last_watch, std::move(watch));
  return to_python(held.last_watch);
}

object agent_unwatch(const object& arguments) {
  auto watch = agent_capsule_in(arguments).held->watches.extract(arguments[1].as_count());
  with_agent(arguments, [&](agent& /*local*/) { watch = {}; });
  return {};
}

/// JSON text.
object agent_report(const object& arguments) {
  const auto part = arguments[1].as_text();
  return to_python(with_agent(arguments, [&](agent& local) {
    if (part == "stats") return knowledge::stats_as_json(local.stats());
    return part == "agents" ? knowledge::agents_as_json(local.agents())
                            : knowledge::bans_as_json(local.bans());
  }));
}

object agent_export(const object& arguments) {
  return to_bytes(with_agent(arguments, [](agent& local) { return local.export_state(); }));
}

object agent_merge(const object& arguments) {
  const auto bytes = arguments[1].as_bytes();
  const auto counts = with_agent(arguments, [&](agent& local) { return local.merge(bytes); });
  return tuple_of(counts.added, counts.changed, counts.known, counts.rejected,
                  counts.first_rejection ? counts.first_rejection->message : "");
}

template <void (agent::*Change)(const author_id&)>
object agent_change_bans(const object& arguments) {
  const auto id = id_from_python<author_id>(arguments[1]);
  with_agent(arguments, [&](agent& local) { (local.*Change)(id); });
  return {};
}

object agent_ban(const object& arguments) {
  const auto author = id_from_python<author_id>(arguments[1]);
  const auto reason = arguments[2].as_text();
  with_agent(arguments, [&](agent& local) { local.ban(author, reason); });
  return {};
}

object agent_sync(const object& arguments) {
  const auto timeout = agent_duration_from(arguments[1]);
  const auto check_signals = [] {
    const gil_acquire gil;
    if (PyErr_CheckSignals() != 0) throw python_error();
  };
  return to_python(
      with_agent(arguments, [&](agent& local) { return local.sync(timeout, check_signals); }));
}

object agent_invite(const object& arguments) {
  const auto role = arguments[1].as_text();
  const auto valid = std::chrono::ceil<std::chrono::seconds>(agent_duration_from(arguments[2]));
  const auto renewed = ids_from_python<author_id>(arguments[3]);
  return to_python(with_agent(arguments, [&](agent& local) {
    return renewed.empty() ? local.invite(role, valid) : local.renew(renewed.front(), role, valid);
  }));
}

object agent_listen(const object& arguments) {
  const auto address = arguments[1].as_text();
  const auto certificate = arguments[2].as_text();
  const auto key = arguments[3].as_text();
  return to_python(
      with_agent(arguments, [&](agent& local) { return local.listen(address, certificate, key); }));
}

object agent_close(const object& arguments) {
  auto& capsule = agent_capsule_in(arguments);
  if (::getpid() != capsule.process) return {};
  with_agent(arguments, [](agent& local) { local.close(); });
  std::exchange(capsule.held->watches, {}).clear();  // a callback's destructor may call back
  return {};
}

object agent_sea(const object& arguments) {
  const auto convert = arguments[0].as_bool() ? sea_encrypt : sea_decrypt;
  const auto result = convert(arguments[1].as_text(), arguments[2].as_text());
  if (!result) throw std::invalid_argument(result.error());
  return to_python(*result);
}

}  // namespace

PyMethodDef* agent_functions() {
  static PyMethodDef functions[] = {
      function_entry<agent_open>("agent_open"),
      function_entry<agent_learn>("agent_learn"),
      function_entry<agent_best>("agent_best"),
      function_entry<agent_remember>("agent_remember"),
      function_entry<agent_recall>("agent_recall"),
      function_entry<agent_forget>("agent_forget"),
      function_entry<agent_memories>("agent_memories"),
      function_entry<agent_put>("agent_put"),
      function_entry<agent_get>("agent_get"),
      function_entry<agent_watch>("agent_watch"),
      function_entry<agent_unwatch>("agent_unwatch"),
      function_entry<agent_report>("agent_report"),
      function_entry<agent_export>("agent_export"),
      function_entry<agent_merge>("agent_merge"),
      function_entry<agent_ban>("agent_ban"),
      function_entry<agent_change_bans<&agent::lift_ban>>("agent_lift_ban"),
      function_entry<agent_change_bans<&agent::adopt_bans>>("agent_adopt_bans"),
      function_entry<agent_sync>("agent_sync"),
      function_entry<agent_invite>("agent_invite"),
      function_entry<agent_listen>("agent_listen"),
      function_entry<agent_close>("agent_close"),
      function_entry<agent_sea>("agent_sea"),
      {}};
  return functions;
}

}  // namespace starling::python

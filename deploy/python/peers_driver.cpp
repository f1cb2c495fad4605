// Hosts without rounds for starling/peers.py. Whatever may wait runs without the GIL, and takes it
// ten times a second to handle signals.

#include <unistd.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "deploy/library/peers/peer.hpp"
#include "deploy/python/module_driver.hpp"
#include "messages/text/printable.hpp"

namespace starling::python {

namespace {

constexpr const char* peer_capsule_name = "starling.peer_host";

struct peer_capsule {
  ~peer_capsule() {
    // A forked child has none of the threads for which the host's destructor waits.
    if (::getpid() != process) static_cast<void>(host.release());
  }

  std::unique_ptr<peer_host> host;
  pid_t process = ::getpid();
};

/// Calls `function` with the host in the first argument, without the GIL.
template <class Function>
auto with_peer_host(const object& arguments, const Function& function) try {
  const auto& capsule = from_capsule<peer_capsule>(arguments[0], peer_capsule_name);
  if (::getpid() != capsule.process)
    throw std::runtime_error("a PeerHost cannot be used after fork; make a new process by spawn");
  const gil_release unlocked;
  return function(*capsule.host);
} catch (const peer_timeout& late) {
  PyErr_SetObject(PyExc_TimeoutError, to_python(late.what()).get());
  throw python_error();
}

template <class Id>
Id id_from_python(const object& digits, const char* what) {
  if (const auto id = messages::octets_from_hex<Id>(digits.as_text())) return *id;
  throw std::invalid_argument("'" + messages::printable(digits.as_text()) + "' is not a " + what +
                              " id: 64 hexadecimal digits");
}

peer_id peer_from_python(const object& digits) {
  return id_from_python<peer_id>(digits, "peer");
}

std::string hex_digits_of(const auto& id) {
  return messages::to_hex(id.bytes());
}

peer_host::timeout peer_timeout_from(const object& seconds) {
  if (seconds.is_none()) return std::nullopt;
  return std::chrono::ceil<messages::duration>(std::chrono::duration<double>(seconds.as_double()));
}

object session_to_python(const peer_joined& session) {
  return tuple_of(hex_digits_of(session.peer), session.session.value, session.role);
}

/// Returns the fields of starling.peers.PeerEvent that the event has.
object event_to_python(const peer_event& any) {
  auto fields = object::dict();
  const auto describe = [&](const char* kind, const std::string& text) {
    fields.set("kind", kind);
    fields.set("text", text);
  };
  std::visit(
      [&]<class Event>(const Event& event) {
        if constexpr (requires { event.session; }) fields.set("session", event.session.value);
        if constexpr (requires { event.peer.bytes(); })
          fields.set("peer", hex_digits_of(event.peer));
        if constexpr (requires { event.cause; })
          fields.set("reason", to_string(event.cause.reason));
      },
      any);
  if (const auto* joined = std::get_if<peer_joined>(&any)) {
    describe("joined", "");
    fields.set("role", joined->role);
  } else if (const auto* left = std::get_if<peer_left>(&any)) {
    describe("left", left->cause.detail);
  } else if (const auto* rejected = std::get_if<peer_rejected>(&any)) {
    describe("rejected", rejected->cause.detail);
    if (rejected->peer) fields.set("peer", hex_digits_of(*rejected->peer));
  } else if (const auto* banned = std::get_if<peer_banned>(&any)) {
    describe("banned", banned->reason);
  } else if (const auto* message = std::get_if<message_received>(&any)) {
    describe("message", "");
    fields.set("payload", to_bytes(message->payload));
  } else if (const auto* publication = std::get_if<publication_received>(&any)) {
    describe("publication", "");
    fields.set("peer", hex_digits_of(publication->author));
    fields.set("topic", publication->topic);
    fields.set("payload", to_bytes(publication->payload.bytes()));
  } else {
    describe("warning", std::get<peer_warning>(any).text);
  }
  return fields;
}

object peer_open(const object& arguments) {
  const auto given = arguments[0];
  peer_host_options options{given.at("key_file").as_text(), given.at("ticket").as_text(),
                            given.at("network").as_text(), given.at("ban_file").as_text()};
  for (const auto& one : given.at("inviters").as_vector())
    options.inviters.insert(peer_from_python(one));
  for (const auto& pair : given.at("allowed").as_vector())
    options.allowed[peer_from_python(pair[0])] = pair[1].as_text();
  options.silence_max = peer_timeout_from(given.at("silence_max")).value_or(options.silence_max);
  options.content_item_max = {given.at("content_item_max").as_count()};
  options.content_cache_max = {given.at("content_cache_max").as_count()};
  options.unread_events_max = {given.at("unread_events_max").as_count()};
  options.while_waiting = [] {
    const gil_acquire gil;
    if (PyErr_CheckSignals() != 0) throw python_error();
  };
  auto capsule = std::make_unique<peer_capsule>();
  capsule->host = std::make_unique<peer_host>(options);
  const auto id = hex_digits_of(capsule->host->id());
  return tuple_of(to_capsule(std::move(capsule), peer_capsule_name), id);
}

object peer_listen(const object& arguments) {
  const auto address = arguments[1].as_text();
  const peer_listen_options tls{arguments[2].as_text(), arguments[3].as_text()};
  return to_python(
      with_peer_host(arguments, [&](auto& host) { return host.listen(address, tls); }));
}

object peer_connect(const object& arguments) {
  std::vector<std::string> urls;
  for (const auto& url : arguments[1].as_vector()) urls.push_back(url.as_text());
  peer_connect_options options{{}, arguments[3].as_text(), peer_timeout_from(arguments[4])};
  if (!arguments[2].is_none()) options.expected = peer_from_python(arguments[2]);
  return session_to_python(
      with_peer_host(arguments, [&](auto& host) { return host.connect(urls, options); }));
}

object peer_invite(const object& arguments) {
  const auto role = arguments[1].as_text();
  const auto valid =
      std::chrono::ceil<std::chrono::seconds>(peer_timeout_from(arguments[2]).value());
  return to_python(with_peer_host(arguments, [&](auto& host) { return host.invite(role, valid); }));
}

object peer_ban(const object& arguments) {
  const auto peer = peer_from_python(arguments[1]);
  const auto reason = arguments[2].as_text();
  with_peer_host(arguments, [&](auto& host) { host.ban(peer, reason); });
  return {};
}

object peer_sessions(const object& arguments) {
  std::vector<object> all;
  for (const auto& session : with_peer_host(arguments, [](auto& host) { return host.peers(); }))
    all.push_back(session_to_python(session));
  return to_python(all);
}

object peer_send(const object& arguments) {
  const auto payload = arguments[2].as_bytes();
  const auto send = [&](const auto& to) {
    with_peer_host(arguments, [&](auto& host) { host.send(to, payload); });
  };
  if (PyUnicode_Check(arguments[1].get()) != 0) {
    send(peer_from_python(arguments[1]));
  } else {
    send(session_id{arguments[1].as_count()});
  }
  return {};
}

template <void (actors::basic_peer_host::*Change)(const std::string&)>
object peer_change_subscription(const object& arguments) {
  const auto topic = arguments[1].as_text();
  with_peer_host(arguments, [&](actors::basic_peer_host& host) { (host.*Change)(topic); });
  return {};
}

object peer_publish(const object& arguments) {
  const auto topic = arguments[1].as_text();
  const auto payload = arguments[2].as_bytes();
  with_peer_host(arguments, [&](auto& host) { host.publish(topic, payload); });
  return {};
}

object peer_put(const object& arguments) {
  const auto content = arguments[1].as_bytes();
  return to_python(
      hex_digits_of(with_peer_host(arguments, [&](auto& host) { return host.put(content); })));
}

object peer_release(const object& arguments) {
  const auto id = id_from_python<content_id>(arguments[1], "content");
  with_peer_host(arguments, [&](auto& host) { host.release(id); });
  return {};
}

object peer_get(const object& arguments) {
  const auto id = id_from_python<content_id>(arguments[1], "content");
  const auto limit = peer_timeout_from(arguments[2]);
  return to_bytes(
      with_peer_host(arguments, [&](auto& host) { return host.get(id, limit); }).bytes());
}

object peer_next_event(const object& arguments) {
  const auto limit = peer_timeout_from(arguments[1]);
  const auto event = with_peer_host(arguments, [&](auto& host) { return host.next_event(limit); });
  return event ? event_to_python(*event) : object();
}

object peer_close(const object& arguments) {
  if (::getpid() == from_capsule<peer_capsule>(arguments[0], peer_capsule_name).process)
    with_peer_host(arguments, [](auto& host) { host.close(); });
  return {};
}

}  // namespace

PyMethodDef* peer_functions() {
  static PyMethodDef functions[] = {
      function_entry<peer_open>("peer_open"),
      function_entry<peer_listen>("peer_listen"),
      function_entry<peer_connect>("peer_connect"),
      function_entry<peer_invite>("peer_invite"),
      function_entry<peer_ban>("peer_ban"),
      function_entry<peer_sessions>("peer_sessions"),
      function_entry<peer_send>("peer_send"),
      function_entry<peer_change_subscription<&peer_host::subscribe>>("peer_subscribe"),
      function_entry<peer_change_subscription<&peer_host::unsubscribe>>("peer_unsubscribe"),
      function_entry<peer_publish>("peer_publish"),
      function_entry<peer_put>("peer_put"),
      function_entry<peer_release>("peer_release"),
      function_entry<peer_get>("peer_get"),
      function_entry<peer_next_event>("peer_next_event"),
      function_entry<peer_close>("peer_close"),
      {}};
  return functions;
}

}  // namespace starling::python

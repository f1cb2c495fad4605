#include "transports/radio/mosquitto_driver.hpp"

#include <cerrno>
#include <system_error>
#include <utility>

#include <dlfcn.h>
#include <poll.h>

namespace starling::transports {

namespace {

// The values and the layout below are those of mosquitto.h.
constexpr int mosq_err_errno = 14;
constexpr int mosq_log_err = 8;
constexpr int mosq_opt_tcp_nodelay = 11;
constexpr int mosq_opt_tls_use_os_certs = 13;
constexpr int* no_message_id = nullptr;
constexpr const char* no_c_string = nullptr;

struct mosquitto_message {
  int id;
  const char* topic;
  const char* payload;
  int size;
  int qos;
  bool retained;
};

void* mosquitto_library() {
  static void* const library = ::dlopen("libmosquitto.so.1", RTLD_NOW | RTLD_LOCAL);
  return library;
}

/// The arguments have the types that mosquitto.h gives them.
template <class Result = int, class... Arguments>
Result mosquitto(const std::string& name, Arguments... arguments) {
  return reinterpret_cast<Result (*)(Arguments...)>(
      ::dlsym(mosquitto_library(), ("mosquitto_" + name).c_str()))(arguments...);
}

const char* null_if_empty(const std::string& text) {
  return text.empty() ? nullptr : text.c_str();
}

bool socket_has_hung_up(int descriptor) {
  pollfd state{descriptor, 0, 0};
  return ::poll(&state, 1, 0) > 0;
}

/// Describes the return code of a CONNACK packet.
mosquitto_connection::error connack_error(int code) {
  const std::string refused = "the broker refused the connection: ";
  const std::string check_login = "; check radio.mqtt.user and the password";
  switch (code) {
    case 1:
      return {refused + "it does not support MQTT 3.1.1", true};
    case 2:
      return {refused +
                  "identifier rejected; it must allow an empty client identifier and a "
                  "keep-alive of 60 s",
              true};
    case 3:
      return {refused + "server unavailable", false};
    case 4:
      return {refused + "bad user name or password" + check_login, true};
    case 5:
      return {refused + "not authorised" + check_login, true};
    default:
      return {refused + "code " + std::to_string(code), true};
  }
}

}  // namespace

bool load_mosquitto() {
  static const bool loaded = mosquitto_library() != nullptr && mosquitto("lib_init") == 0;
  return loaded;
}

mosquitto_connection::mosquitto_connection(settings given)
    : settings_(std::move(given)), client_(mosquitto<void*>("new", no_c_string, true, this)) {
  if (client_ == nullptr) {
    check(mosq_err_errno);
    return;
  }
  mosquitto("threaded_set", client_, true);
  mosquitto("int_option", client_, mosq_opt_tcp_nodelay, 1);
  set_callbacks();
  if (set_login() != 0) {
    error_ = {"radio.mqtt.user is not a valid MQTT user name", true};
  } else if (settings_.address.tls && set_tls() != 0) {
    error_ = {"TLS needs libmosquitto 2, and readable files in radio.mqtt", true};
  } else {
    check(mosquitto("connect_async", client_, settings_.address.host.c_str(),
                    int{settings_.address.port}, static_cast<int>(keep_alive.count())));
  }
}

mosquitto_connection::~mosquitto_connection() {
  if (subscribed_ && !error_) {
    mosquitto("disconnect", client_);
    mosquitto("loop_write", client_, 1);
  }
  mosquitto<void>("destroy", client_);
}

std::optional<mosquitto_connection::error> mosquitto_connection::serve(
    std::chrono::milliseconds wait) {
  constexpr std::chrono::seconds handshake_max{30};
  if (error_) return error_;
  // With TLS, libmosquitto 2.0.11 overlooks a refused connection and keeps trying the dead socket.
  const bool hung_up = !subscribed_ && socket_has_hung_up(mosquitto("socket", client_));
  check(mosquitto("loop", client_, static_cast<int>(wait.count()), 1));
  if (!error_ && hung_up) error_ = {"Connection refused or reset", false};
  if (!error_ && !subscribed_ && std::chrono::steady_clock::now() - started_ > handshake_max)
    error_ = {"the broker did not answer within 30 s", false};
  return error_;
}

void mosquitto_connection::publish(const std::string& topic, std::string_view message) {
  constexpr int unsent_max = 256;
  if (unsent_ >= unsent_max) return;
  if (mosquitto("publish", client_, no_message_id, topic.c_str(), static_cast<int>(message.size()),
                message.data(), 0, false) == 0)
    ++unsent_;
}

void mosquitto_connection::set_callbacks() {
  const auto set = [this](const std::string& event, auto callback) {
    mosquitto<void>(event + "_callback_set", client_, +callback);
  };
  set("connect", [](void*, mosquitto_connection* self, int code) { self->on_connect(code); });
  set("publish", [](void*, mosquitto_connection* self, int) { --self->unsent_; });
  set("subscribe", [](void*, mosquitto_connection* self, int id, int count, const int* granted) {
    if (count > 0) self->on_subscribe(id, granted[0]);
  });
  set("message", [](void*, mosquitto_connection* self, const mosquitto_message* message) {
    if (message->retained) return;  // it predates this connection
    self->settings_.on_message(message->topic,
                               {message->payload, static_cast<std::size_t>(message->size)});
  });
  set("log", [](void*, mosquitto_connection* self, int level, const char* text) {
    if (level == mosq_log_err && self->logged_error_.empty()) self->logged_error_ = text;
  });
}

int mosquitto_connection::set_login() {
  return mosquitto("username_pw_set", client_, null_if_empty(settings_.login.user),
                   null_if_empty(settings_.password));
}

/// The library verifies the broker's certificate and host name by default.
int mosquitto_connection::set_tls() {
  const auto& login = settings_.login;
  const char* ca_directory = nullptr;
  if (login.ca_file.empty()) {
    const int status = mosquitto("int_option", client_, mosq_opt_tls_use_os_certs, 1);
    if (status != 0) return status;
    ca_directory = "/etc/ssl/certs";  // tls_set insists on a file or a directory
  }
  const auto no_passphrase = +[](char*, int, int, void*) { return 0; };  // or OpenSSL would prompt
  return mosquitto("tls_set", client_, null_if_empty(login.ca_file.native()), ca_directory,
                   null_if_empty(login.cert_file.native()), null_if_empty(login.key_file.native()),
                   no_passphrase);
}

void mosquitto_connection::on_connect(int code) {
  if (code != 0) {
    error_ = connack_error(code);
    return;
  }
  if (!settings_.optional_topic.empty())
    check(mosquitto("subscribe", client_, no_message_id, settings_.optional_topic.c_str(), 0));
  check(mosquitto("subscribe", client_, &subscription_id_, settings_.topic.c_str(), 0));
}

void mosquitto_connection::on_subscribe(int id, int granted) {
  constexpr int denied = 0x80;
  if (id != subscription_id_) return;
  subscribed_ = granted != denied;
  if (!subscribed_) error_ = {"the broker denied the subscription to " + settings_.topic, true};
}

/// Keeps the first error, which is the most specific.
void mosquitto_connection::check(int status) {
  const int system_error = errno;
  if (status == 0 || error_) return;
  if (settings_.address.tls && !subscribed_ && !logged_error_.empty()) {
    error_ = {"TLS failed: " + logged_error_, true};
  } else if (status == mosq_err_errno) {
    error_ = {std::generic_category().message(system_error), false};
  } else {
    error_ = {mosquitto<const char*>("strerror", status), false};
  }
}

}  // namespace starling::transports

#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <optional>

#include "transports/radio/mqtt_format.hpp"

namespace starling::transports {

/// Loads libmosquitto at the first call. Returns false if it is not installed.
bool load_mosquitto();

/// One MQTT 3.1.1 connection at QoS 0. It never reconnects, so no TLS state outlives a failure.
///
/// One thread calls `serve`. Once `subscribed` is true, another may call `publish`.
class mosquitto_connection {
 public:
  static constexpr std::chrono::seconds keep_alive{60};

  struct settings {
    mqtt_address address;
    starling::link::mqtt_options login;
    std::string password;
    std::string topic;           ///< The broker must grant this subscription.
    std::string optional_topic;  ///< It may deny this one. May be empty.
    std::function<void(std::string_view topic, std::string_view message)> on_message;
  };
  struct error {
    std::string reason;
    bool permanent = false;  ///< Another attempt with the same settings would fail too.
  };

  /// Requires `load_mosquitto`. Blocks only to resolve the host's name.
  explicit mosquitto_connection(settings given);
  mosquitto_connection(const mosquitto_connection&) = delete;
  mosquitto_connection& operator=(const mosquitto_connection&) = delete;
  ~mosquitto_connection();

  /// Sends and receives for at most `wait`. Returns an error once the connection has ended.
  std::optional<error> serve(std::chrono::milliseconds wait);
  [[nodiscard]] bool subscribed() const { return subscribed_; }
  /// Drops the message if the broker has stopped reading.
  void publish(const std::string& topic, std::string_view message);

 private:
  void set_callbacks();
  int set_login();
  int set_tls();
  void on_connect(int code);
  void on_subscribe(int id, int granted);
  void check(int status);

  settings settings_;
  void* client_;
  std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  int subscription_id_ = 0;
  bool subscribed_ = false;
  std::atomic<int> unsent_ = 0;
  std::string logged_error_;  ///< The library gives the reason for a TLS failure only in its log.
  std::optional<error> error_;
};

}  // namespace starling::transports

#pragma once

#include <functional>
#include <memory>
#include <string>

#include "messages/types/result.hpp"
#include "transports/radio/byte_pipe.hpp"
#include "transports/radio/radio_options.hpp"

namespace starling::transports {

struct mqtt_line_options {
  starling::link::radio radio{};  ///< Selects the format of the messages.
  starling::link::mqtt_options login{};
  std::string password{};
  /// How long `open_mqtt` waits for the outcome of the first attempt to connect.
  std::chrono::milliseconds wait{};
  /// Receives errors of the connection and of the network server, inside `read` and `write`.
  std::function<void(const std::string&)> on_problem = [](const std::string&) {};
};

/// Opens a line through the broker at "mqtt[s]://HOST:PORT/TOPIC". A thread keeps the connection
/// alive and reconnects, so the broker need not be there yet. This call loads libmosquitto.
///
/// Errors: the address is malformed or the library is missing; or, within `options.wait`, TLS fails
///         or the broker refuses the login or the subscription.
messages::result<std::unique_ptr<byte_pipe>, std::string> open_mqtt(
    const std::string& address, const mqtt_line_options& options = {});

}  // namespace starling::transports

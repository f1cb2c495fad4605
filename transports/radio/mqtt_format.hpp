#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/agent/profile.hpp"
#include "messages/types/result.hpp"
#include "transports/framing/cobs.hpp"
#include "transports/radio/radio_options.hpp"

namespace starling::transports {

struct mqtt_address {
  bool tls = false;
  std::string host;
  std::uint16_t port = 0;
  std::string topic;

  /// The address without its topic.
  [[nodiscard]] std::string broker() const;
};

/// Reads "mqtt://HOST:PORT/TOPIC" or "mqtts://HOST:PORT/TOPIC".
///
/// Errors: the text has another form, or the topic is not that of a device of `server`. The message
///         never quotes the text, in which a user may have put a password.
messages::result<mqtt_address, std::string> parse_mqtt_address(
    std::string_view text, starling::link::network_server server);

/// Translates between the bytes of an agent's line and MQTT messages. Without a network server the
/// bytes pass unchanged. With one, each radio packet is a JSON message; see
/// docs/protocols/radio.md.
class mqtt_format {
 public:
  static constexpr std::size_t message_bytes_max = 64 << 10;

  /// `address` was parsed for `options.network_server`.
  mqtt_format(const mqtt_address& address, const starling::link::radio& options);

  [[nodiscard]] const std::string& downlink_topic() const { return downlink_topic_; }
  [[nodiscard]] const std::string& uplink_topic() const { return uplink_topic_; }
  /// Where the network server reports errors; empty without one.
  [[nodiscard]] const std::string& error_topic() const { return error_topic_; }

  /// Returns the downlinks for the next bytes of the line.
  std::vector<std::string> encode(std::span<const std::byte> bytes,
                                  std::chrono::sys_seconds now = {});

  /// The Things Stack has no expiry: `clear_command` to this topic empties the queue. Else empty.
  [[nodiscard]] const std::string& clear_topic() const { return clear_topic_; }
  static constexpr std::string_view clear_command = R"({"downlinks":[]})";
  /// True at first, and once a poll has expired unanswered: the caller then clears the queue.
  bool take_expiry(std::chrono::sys_seconds now);
  /// An answer shows that the queue is empty.
  void heard() {
    queue_free_at_ = {};
    poll_expiry_.reset();
  }
  /// Returns the bytes that a message adds to the line: none for an uplink on another port.
  ///
  /// Errors: the message is malformed or reports an error. The text is printable ASCII.
  [[nodiscard]] messages::result<std::vector<std::byte>, std::string> decode(
      std::string_view topic, std::string_view message) const;

 private:
  starling::link::network_server server_;
  std::size_t f_port_;
  std::string device_;
  std::string downlink_topic_;
  std::string uplink_topic_;
  std::string error_topic_;
  std::string clear_topic_;
  std::chrono::sys_seconds queue_free_at_{};
  std::optional<std::chrono::sys_seconds> poll_expiry_{std::in_place};
  cobs_reader<messages::embedded_alloc.packet_bytes_max> frames_;
};

}  // namespace starling::transports

#include "transports/radio/mqtt_format.hpp"

#include <nlohmann/json.hpp>

#include "messages/text/base64.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/utc_time.hpp"
#include "transports/channel/endpoint.hpp"
#include "transports/radio/bridge.hpp"

namespace starling::transports {

namespace {

using starling::link::network_server;
using mqtt_failure = messages::failure<std::string>;

std::string last_topic_level(const std::string& topic) {
  return topic.substr(topic.rfind('/') + 1);
}

/// ChirpStack's topics are configurable, so only the last level is fixed.
bool is_chirpstack_device(const std::string& topic) {
  const auto eui = last_topic_level(topic);
  return messages::is_lowercase_hex(eui, 16);
}

bool is_things_stack_device(const std::string& topic) {
  const auto device = last_topic_level(topic);
  return !device.empty() && topic.ends_with("/devices/" + device);
}

/// Returns null if the field is absent. Both servers omit fields that are zero or empty.
const nlohmann::json& event_field(const nlohmann::json& object, const char* name) {
  static const nlohmann::json absent;
  const auto found = object.find(name);
  return found == object.end() ? absent : *found;
}

/// Returns a text field in a form that is safe to print.
std::string event_text(const nlohmann::json& object, const char* name) {
  constexpr std::size_t length_max = 200;
  const auto& field = event_field(object, name);
  auto text = field.is_string() ? field.get<std::string>().substr(0, length_max) : "";
  for (char& c : text) {
    if (c < ' ' || c > '~') c = '?';
  }
  return text;
}

std::string describe_server_error(network_server server, const nlohmann::json& event) {
  if (server == network_server::chirpstack)
    return "ChirpStack reports " + event_text(event, "code") + ": " +
           event_text(event, "description");
  const auto& error = event_field(event_field(event, "downlink_failed"), "error");
  return "The Things Stack reports " + event_text(error, "name") + ": " +
         event_text(error, "message_format");
}

messages::result<std::vector<std::byte>, std::string> frame_of_uplink(const nlohmann::json& port,
                                                                      const nlohmann::json& payload,
                                                                      std::size_t own_port) {
  constexpr std::size_t payload_bytes_max = 242;  // of LoRaWAN at any data rate
  std::vector<std::byte> frame;
  if (port.is_null() || payload.is_null()) return frame;
  if (!port.is_number_unsigned()) return mqtt_failure{"an uplink's port is not an integer"};
  if (port.get<std::size_t>() != own_port) return frame;
  const auto packet =
      payload.is_string() ? messages::decode_base64(payload.get<std::string>()) : std::nullopt;
  if (!packet) return mqtt_failure{"an uplink's payload is not base64"};
  if (packet->size() > payload_bytes_max)
    return mqtt_failure{"an uplink's payload is longer than 242 bytes"};
  if (!packet->empty()) {
    write_cobs_frame(line_port::radio, messages::text_bytes(*packet),
                     [&](std::byte b) { frame.push_back(b); });
  }
  return frame;
}

}  // namespace

std::string mqtt_address::broker() const {
  const auto name = host.find(':') == std::string::npos ? host : '[' + host + ']';
  return (tls ? "mqtts://" : "mqtt://") + name + ':' + std::to_string(port);
}

messages::result<mqtt_address, std::string> parse_mqtt_address(std::string_view text,
                                                               network_server server) {
  // WebSocket addresses have the same form.
  const auto at =
      parse_endpoint(text.starts_with("mqtt") ? std::string("ws").append(text.substr(4)) : "");
  if (!at || at->path.size() < 2 || at->path.find_first_of("+#") != std::string::npos) {
    return mqtt_failure{
        "port is not mqtt://HOST:PORT/TOPIC or mqtts://HOST:PORT/TOPIC, without wildcards; a user "
        "and a password belong in radio.mqtt"};
  }
  mqtt_address address{at->kind == channel_kind::wss, at->host, at->port, at->path.substr(1)};
  if (server == network_server::chirpstack && !is_chirpstack_device(address.topic)) {
    return mqtt_failure{
        "the topic in port is not application/APPLICATION_ID/device/DEV_EUI, with a DEV_EUI of 16 "
        "lower-case hexadecimal digits"};
  }
  if (server == network_server::things_stack && !is_things_stack_device(address.topic))
    return mqtt_failure{"the topic in port is not v3/APPLICATION_ID[@TENANT_ID]/devices/DEVICE_ID"};
  return address;
}

mqtt_format::mqtt_format(const mqtt_address& address, const starling::link::radio& options)
    : server_(options.network_server),
      f_port_(options.f_port),
      device_(last_topic_level(address.topic)) {
  switch (server_) {
    case network_server::none:
      downlink_topic_ = address.topic + "/down";
      uplink_topic_ = address.topic + "/up";
      break;
    case network_server::chirpstack:
      downlink_topic_ = address.topic + "/command/down";
      uplink_topic_ = address.topic + "/event/up";
      error_topic_ = address.topic + "/event/log";
      break;
    case network_server::things_stack:
      downlink_topic_ = address.topic + "/down/push";
      uplink_topic_ = address.topic + "/up";
      error_topic_ = address.topic + "/down/failed";
      clear_topic_ = address.topic + "/down/replace";
      break;
  }
}

bool mqtt_format::take_expiry(std::chrono::sys_seconds now) {
  if (clear_topic_.empty() || !poll_expiry_ || now < *poll_expiry_) return false;
  heard();
  return true;
}

std::vector<std::string> mqtt_format::encode(std::span<const std::byte> bytes,
                                             std::chrono::sys_seconds now) {
  if (server_ == network_server::none)
    return {std::string(reinterpret_cast<const char*>(bytes.data()), bytes.size())};
  std::vector<std::string> downlinks;
  for (const std::byte b : bytes) {
    if (!frames_.take(b) || frames_.port() != line_port::radio) continue;
    const auto payload = messages::encode_base64(frames_.payload());
    // A downlink expires a minute after its turn in the server's queue.
    queue_free_at_ = std::max(queue_free_at_, now) + bridge::queue_time_per_downlink;
    const auto expiry = queue_free_at_ + std::chrono::minutes(1);
    if (!poll_expiry_ && fragment_head::of(frames_.payload()).symbols == 0) poll_expiry_ = expiry;
    nlohmann::json message;
    if (server_ == network_server::chirpstack) {
      message = {{"devEui", device_},
                 {"confirmed", false},
                 {"fPort", f_port_},
                 {"data", payload},
                 {"expiresAt", messages::format_iso_time(expiry) + 'Z'}};
    } else {
      message["downlinks"][0] = {
          {"f_port", f_port_}, {"frm_payload", payload}, {"priority", "NORMAL"}};
    }
    downlinks.push_back(message.dump());
  }
  return downlinks;
}

messages::result<std::vector<std::byte>, std::string> mqtt_format::decode(
    std::string_view topic, std::string_view message) const {
  if (message.size() > message_bytes_max)
    return mqtt_failure{"an MQTT message is longer than 64 KiB"};
  if (server_ == network_server::none) {
    const auto bytes = messages::text_bytes(message);
    return std::vector(bytes.begin(), bytes.end());
  }
  // Parsing does not recurse, but copying would: use only references into the event.
  const auto event = nlohmann::json::parse(message, nullptr, false);
  if (!event.is_object())
    return mqtt_failure{"an event is not a JSON object; the network server must publish JSON"};
  if (topic == error_topic_) return mqtt_failure{describe_server_error(server_, event)};
  if (server_ == network_server::chirpstack) {
    if (!event.contains("deviceInfo"))
      return mqtt_failure{"an uplink has no deviceInfo, so it is not from ChirpStack v4"};
    return frame_of_uplink(event_field(event, "fPort"), event_field(event, "data"), f_port_);
  }
  const auto& uplink = event_field(event, "uplink_message");
  if (!uplink.is_object())
    return mqtt_failure{"an uplink has no uplink_message, so it is not from The Things Stack v3"};
  return frame_of_uplink(event_field(uplink, "f_port"), event_field(uplink, "frm_payload"),
                         f_port_);
}

}  // namespace starling::transports

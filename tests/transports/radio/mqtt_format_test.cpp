#include "transports/radio/mqtt_format.hpp"

#include <doctest/doctest.h>

#include "messages/text/base64.hpp"

using namespace starling::transports;
using starling::link::network_server;

namespace {

mqtt_format format_of(network_server server, const std::string& topic) {
  const auto address = parse_mqtt_address("mqtt://broker:1883/" + topic, server);
  REQUIRE(address);
  return {*address, {.network_server = server, .f_port = 15}};
}

mqtt_format chirpstack() {
  return format_of(network_server::chirpstack, "application/a/device/0102030405060708");
}

mqtt_format things_stack() {
  return format_of(network_server::things_stack, "v3/app1@tenant1/devices/dev1");
}

/// The bytes BE EF are "vu8=" in The Things Stack's documentation.
std::vector<std::byte> beef_frame(line_port port = line_port::radio) {
  std::vector<std::byte> frame;
  write_cobs_frame(port, starling::messages::text_bytes("\xBE\xEF"),
                   [&](std::byte b) { frame.push_back(b); });
  return frame;
}

std::vector<std::byte> uplink(const mqtt_format& format, const std::string& message) {
  const auto bytes = format.decode(format.uplink_topic(), message);
  REQUIRE(bytes);
  return *bytes;
}

}  // namespace

TEST_CASE("ChirpStack's topics and messages are those of its documentation") {
  auto format = chirpstack();
  CHECK(format.downlink_topic() == "application/a/device/0102030405060708/command/down");
  CHECK(format.uplink_topic() == "application/a/device/0102030405060708/event/up");
  CHECK(format.encode(beef_frame()).at(0) ==
        R"({"confirmed":false,"data":"vu8=","devEui":"0102030405060708",)"
        R"("expiresAt":"1970-01-01T00:01:06Z","fPort":15})");
  CHECK(uplink(format, R"({"deviceInfo":{},"fPort":15,"data":"vu8="})") == beef_frame());
}

TEST_CASE("The Things Stack's topics and messages are those of its documentation") {
  auto format = things_stack();
  CHECK(format.downlink_topic() == "v3/app1@tenant1/devices/dev1/down/push");
  CHECK(format.uplink_topic() == "v3/app1@tenant1/devices/dev1/up");
  CHECK(format.encode(beef_frame()).at(0) ==
        R"({"downlinks":[{"f_port":15,"frm_payload":"vu8=","priority":"NORMAL"}]})");
  CHECK(uplink(format, R"({"uplink_message":{"f_port":15,"frm_payload":"vu8="}})") == beef_frame());
}

TEST_CASE("only radio packets on the agent's LoRaWAN port pass a network server") {
  CHECK(chirpstack().encode(beef_frame(line_port::sensor)).empty());
  CHECK(uplink(chirpstack(), R"({"deviceInfo":{},"fPort":16,"data":"vu8="})").empty());
  CHECK(uplink(chirpstack(), R"({"deviceInfo":{},"fPort":15,"data":""})").empty());
  CHECK(uplink(things_stack(), R"({"uplink_message":{"f_cnt":3}})").empty());
}

TEST_CASE("a malformed uplink is rejected with its reason") {
  const auto rejects = [](const std::string& message, const char* reason) {
    const auto bytes = chirpstack().decode(chirpstack().uplink_topic(), message);
    return !bytes && bytes.error().find(reason) != std::string::npos;
  };
  const std::string start = R"({"deviceInfo":{},"fPort":15,"data":)";
  CHECK(rejects("\x0a\x24", "must publish JSON"));
  CHECK(rejects(R"({"devEUI":"AQ==","fPort":15,"data":"vu8="})", "not from ChirpStack v4"));
  CHECK(rejects(R"({"deviceInfo":{},"fPort":"15","data":"vu8="})", "not an integer"));
  CHECK(rejects(start + R"("v!"})", "not base64"));
  CHECK(rejects(start + std::string(30'000, '[') + std::string(30'000, ']') + '}', "not base64"));
  CHECK(rejects(start + '"' + std::string(324, 'A') + "\"}", "242 bytes"));
  CHECK(rejects(std::string(65'537, ' '), "64 KiB"));
}

TEST_CASE("a network server's error is reported without control characters") {
  const auto event =
      chirpstack().decode("application/a/device/0102030405060708/event/log",
                          R"({"code":"DOWNLINK_PAYLOAD_SIZE","description":"too\nlong"})");
  REQUIRE_FALSE(event);
  CHECK(event.error() == "ChirpStack reports DOWNLINK_PAYLOAD_SIZE: too?long");
}

TEST_CASE("an MQTT address names a broker and the topic of one device") {
  CHECK(parse_mqtt_address("mqtts://[::1]:8883/a/b", {})->broker() == "mqtts://[::1]:8883");
  for (const char* text : {"", "mqtt://h/a", "mqtt://h:1", "mqtt://h:1/+", "mqtt://u:p@h:1/a"})
    CHECK_FALSE(parse_mqtt_address(text, {}));
  CHECK_FALSE(parse_mqtt_address("mqtt://h:1/device/70B3D5000000A1B2", network_server::chirpstack));
  CHECK_FALSE(parse_mqtt_address("mqtt://h:1/v3/a/devices/d/up", network_server::things_stack));
}

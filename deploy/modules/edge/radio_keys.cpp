#include "deploy/config/key.hpp"
#include "deploy/config/key_registry.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "transports/radio/mqtt_format.hpp"

// Firmware at the leaves.

namespace starling::deploy {
namespace {

template <class T>
record_part<agent_options> agent_part(const char* name, value<T> how,
                                      std::type_identity_t<T agent_options::*> member,
                                      const char* sentence) {
  auto made = part(name, std::move(how), member, sentence);
  made.required = false;
  return made;
}

value<bool> either(const char* off, const char* on) {
  return one_of<bool>({{off, false}, {on, true}});
}

std::vector<record_part<agent_options>> firmware_parts() {
  using a = agent_options;
  using enum messages::change_coding;
  return {
      part("name", text(64, false), &a::name,
           "The agent's name in metrics. The key of an `embedded_min` agent is derived from it."),
      part("port", text(255, false), &a::port,
           "The connection: `/dev/TTY`, `tcp://HOST:PORT`, `unix:PATH`, `mqtt://HOST:PORT/TOPIC`, "
           "or `mqtts://HOST:PORT/TOPIC` for TLS. For an emulated agent: `qemu:BOARD`, or `native` "
           "to run the firmware code in this process. Agents with the same real port share its "
           "modem."),
      agent_part("profile", either("embedded_min", "embedded_alloc"), &a::signs,
                 "The profile of the firmware image. For this and the other enum fields except "
                 "`coding`, the first value is the default."),
      agent_part("public_key", path(true), &a::public_key,
                 "The agent's .pub key file, for an `embedded_alloc` agent that is not emulated."),
      agent_part("samples", one_of<bool>({{"streamed", true}, {"own", false}}), &a::streamed,
                 "The source of training data: `streamed` sends the node's partition outside the "
                 "radio link; `own` uses the agent's sensor or the data in its firmware image."),
      agent_part("arithmetic", either("f32", "fixed"), &a::fixed_point,
                 "The arithmetic for training: 32-bit floating point or fixed point."),
      agent_part("coding",
                 one_of<messages::change_coding>({{"int4", int4}, {"int8", int8}, {"fp16", fp16}}),
                 &a::coding, "The quantisation of models and updates. Default: `int8`."),
      agent_part(
          "top_k", whole<std::size_t>(0, 65'535), &a::top_k,
          "The number of gradient values per update. 0 means as many as the profile allows."),
      agent_part("drift", real<double>({0, 100}), &a::drift,
                 "The change in loss that triggers an update; 0 means any change. Default: 0.02."),
      agent_part("lies", flag(), &a::lies,
                 "Stream wrong labels to the agent, to simulate a Byzantine node."),
      agent_part("reboots_in", whole<std::uint64_t>(0, count_max), &a::reboots_in,
                 "Emulation: the round in which the agent is power-cycled."),
      agent_part("silent_from", whole<std::uint64_t>(0, count_max), &a::silent_from,
                 "Emulation: the round in which the agent is switched off.")};
}

std::vector<record_part<agent_options>> radio_parts() {
  using a = agent_options;
  using enum link::radio_class;
  using std::chrono::microseconds;
  return {
      agent_part(
          "link",
          one_of<link::radio_class>({{"wire", wire}, {"lora", lora}, {"ble", ble}, {"wifi", wifi}}),
          &a::kind, "The link type, which sets the payload size, data rate and duty cycle."),
      agent_part("data_rate", whole<std::size_t>(0, 6), &a::data_rate,
                 "LoRa: the data rate of uplinks in the regional plan. Default: 0, the slowest."),
      agent_part("mtu", whole<std::size_t>(23, 517), &a::mtu, "BLE: the ATT MTU. Default: 247."),
      agent_part("interval", duration(microseconds(7500)), &a::interval,
                 "BLE: the connection interval, at most 4s. Default: 30ms."),
      agent_part("parity", either("reed_solomon", "ts004"), &a::ts004,
                 "The forward error correction code that recovers lost fragments."),
      agent_part("watts", real<double>({0, 100}), &a::watts,
                 "The radio's power draw while on air, for the energy estimate. Default: 0.1."),
      agent_part("loss", fraction<double>(), &a::loss,
                 "Emulation: the fraction of packets that is lost."),
      agent_part("load", real<double>({0, 100}), &a::load,
                 "Emulation: interfering packets per packet time, which collide with the agent's."),
      agent_part("snr_db", real<double>({-50, 50}), &a::snr_db,
                 "Emulated LoRa: the mean signal-to-noise ratio in dB. Default: 10."),
      agent_part("adaptive", flag(), &a::adaptive,
                 "Emulated LoRa: adapt the data rate to the signal-to-noise ratio."),
      agent_part("gap", duration({}), &a::gap,
                 "Emulation: the duration of a connection outage, as in roaming."),
      agent_part("gap_every", duration(microseconds(1)), &a::gap_every,
                 "Emulation: the interval between outages. Default: 1min.")};
}

std::vector<record_part<agent_options>> connection_parts() {
  using a = agent_options;
  using server = link::network_server;
  return {
      agent_part("baud", whole<std::size_t>(300, 4'000'000), &a::baud,
                 "The speed of a serial device, and the pace of `link: wire`. Default: 115200."),
      agent_part("network_server",
                 one_of<server>({{"none", server::none},
                                 {"chirpstack", server::chirpstack},
                                 {"things_stack", server::things_stack}}),
                 &a::network_server,
                 "The LoRaWAN network server behind an MQTT `port`: ChirpStack v4 or The Things "
                 "Stack v3."),
      agent_part("f_port", whole<std::size_t>(1, 223), &a::f_port,
                 "With a network server: the LoRaWAN port of the agent's packets. Default: 1.")};
}

/// Returns why the fields of an agent do not fit together, or an empty string.
std::string agent_conflict(const agent_options& one) {
  const link::radio defaults;
  if (one.interval > std::chrono::seconds(4)) return "interval must be at most 4s";
  if (one.downlink_rate && one.kind != link::radio_class::lora)
    return "downlink_rate needs link: lora";
  if (!one.dwell_limit && one.kind != link::radio_class::lora)
    return "dwell_limit needs link: lora";
  if (one.baud != defaults.baud && one.kind != link::radio_class::wire &&
      !one.port.starts_with('/'))
    return "baud needs a serial device as port, or link: wire";
  if (one.network_server == link::network_server::none) {
    if (one.f_port != defaults.f_port) return "f_port needs a network_server";
  } else if (!one.uses_mqtt() || one.kind != link::radio_class::lora) {
    return "network_server needs link: lora, and mqtt:// or mqtts:// as port";
  }
  if (!one.uses_mqtt()) return {};
  const auto address = transports::parse_mqtt_address(one.port, one.network_server);
  return address ? "" : address.error();
}

/// A swarm's identity is a hash of its text, so the connection parts are written only if they are
/// set.
value<agent_options> agent_record() {
  auto parts = firmware_parts();
  for (auto& more : radio_parts()) parts.push_back(std::move(more));
  const auto write_short = record<agent_options>(parts, agent_conflict).write;
  const auto connection = connection_parts();
  parts.insert(parts.end(), connection.begin(), connection.end());
  const auto write_connected = record<agent_options>(parts, agent_conflict).write;
  parts.push_back(agent_part(
      "downlink_rate", or_word(whole<std::size_t>(0, 13), "auto", "0 to 13, auto"),
      &agent_options::downlink_rate,
      "LoRa: the data rate of downlinks, which for Class C is that of RX2. `auto` is `data_rate`; "
      "behind a network server it is 8 in us915 and au915, and 2 in as923."));
  const auto write_downlink = record<agent_options>(parts, agent_conflict).write;
  parts.push_back(agent_part("dwell_limit", flag(), &agent_options::dwell_limit,
                             "LoRa in as923 and au915: a packet is on air for at most 400 ms. Set "
                             "`false` only where the law and the network server allow it."));
  const auto write_dwell = record<agent_options>(parts, agent_conflict).write;
  parts.push_back(agent_part(
      "modem",
      one_of<link::modem_kind>(
          {{"transparent", link::modem_kind::transparent}, {"kiss", link::modem_kind::kiss}}),
      &agent_options::modem,
      "What is at the `port`: a cable or a module that passes bytes on, or a KISS modem."));
  auto agent = record<agent_options>(std::move(parts), agent_conflict);
  agent.write = [connection, write_short, write_connected, write_downlink, write_dwell,
                 write_all = agent.write](const agent_options& one) {
    if (one.modem != link::modem_kind::transparent) return write_all(one);
    if (!one.dwell_limit) return write_dwell(one);
    if (one.downlink_rate) return write_downlink(one);
    for (const auto& field : connection) {
      if (field.write(one) != field.write(agent_options())) return write_connected(one);
    }
    return write_short(one);
  };
  return agent;
}

}  // namespace

std::vector<key> radio_keys() {
  using link::lora_region;
  return {
      make_key({"radio.agents", set_by::file, hold::free, scope::training},
               list(agent_record(), 0, 1000),
               "The firmware agents. They train in place of the first nodes, in this order.",
               [](auto& o) { return &o.radio.agents; }),
      make_key({"radio.region", set_by::file, hold::free, scope::training},
               one_of<lora_region>({{"eu868", lora_region::eu868},
                                    {"us915", lora_region::us915},
                                    {"as923", lora_region::as923},
                                    {"au915", lora_region::au915}}),
               "The LoRa regional plan.", [](auto& o) { return &o.radio.region; }),
      make_key({"radio.megahertz", set_by::file, hold::free, scope::training},
               real<double>({0, 1000}),
               "The LoRa channel frequency, whose sub-band sets the duty cycle. 0 means 868.3, "
               "915, 923.2 or 916.8, in the order of the regions.",
               [](auto& o) { return &o.radio.megahertz; }),
      make_key({"radio.speed", set_by::file, hold::free, scope::training}, real<double>({1, 1e6}),
               "The speed-up factor of the clock of emulated agents and their radios.",
               [](auto& o) { return &o.radio.speed; }),
      make_key(
          {"radio.shared_medium", set_by::file, hold::free, scope::training}, flag(),
          "Emulated LoRa agents are behind one modem, and hear each other's packets. Otherwise "
          "each has a medium of its own.",
          [](auto& o) { return value_in(o.radio.shared_medium); }),
      make_key(
          {"radio.key", set_by::file, hold::free, scope::training}, path(true),
          "The gateway's key file, created by `starling keygen`. Emulated agents do not need it.",
          [](auto& o) { return &o.radio.key; }),
      make_key({"radio.images", set_by::file, hold::free, scope::training}, path(true),
               "The folder that contains `BOARD/PROFILE.elf`. If empty, it is the output "
               "folder of `deploy/firmware/build.sh`.",
               [](auto& o) { return &o.radio.images; }),
      make_key({"radio.mqtt.user", set_by::file, hold::on_resume, scope::training}, text(255, true),
               "The user name. If empty, the gateway sends none.",
               [](auto& o) { return &o.radio.mqtt.user; }),
      make_key({"radio.mqtt.password_file", set_by::file, hold::on_resume, scope::training},
               path(true),
               "A file whose first line is the password or API key. If empty, the password comes "
               "from the environment variable `STARLING_MQTT_PASSWORD`.",
               [](auto& o) { return &o.radio.mqtt.password_file; }),
      make_key({"radio.mqtt.ca_file", set_by::file, hold::on_resume, scope::training}, path(true),
               "The PEM file of the authorities that may sign the broker's certificate. If empty, "
               "the system's authorities are trusted.",
               [](auto& o) { return &o.radio.mqtt.ca_file; }),
      make_key({"radio.mqtt.cert_file", set_by::file, hold::on_resume, scope::training}, path(true),
               "The gateway's client certificate as a PEM file, if the broker requires one.",
               [](auto& o) { return &o.radio.mqtt.cert_file; }),
      make_key({"radio.mqtt.key_file", set_by::file, hold::on_resume, scope::training}, path(true),
               "The unencrypted private key of `cert_file`, as a PEM file.",
               [](auto& o) { return &o.radio.mqtt.key_file; })};
}

void register_edge(key_registry& into) {
  into.radio = radio_keys;
}

}  // namespace starling::deploy

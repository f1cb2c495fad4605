#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"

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
           "The connection: `/dev/TTY`, `tcp://HOST:PORT`, `unix:PATH` or "
           "`mqtt://HOST:PORT/TOPIC`. For an emulated agent: `qemu:BOARD`, or `native` to run the "
           "firmware code in this process."),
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
                 "LoRa: the data rate in the regional plan. Default: 0, the slowest."),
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

}  // namespace

std::vector<key> radio_keys() {
  auto parts = firmware_parts();
  for (auto& more : radio_parts()) parts.push_back(std::move(more));
  const auto sound = [](const agent_options& one) -> std::string {
    return one.interval > std::chrono::seconds(4) ? "interval is at most 4s" : "";
  };
  using link::lora_region;
  return {
      make_key("radio.agents", list(record<agent_options>(std::move(parts), sound), 0, 1000),
               "The firmware agents. They train in place of the first nodes, in this order.",
               [](auto& o) { return &o.radio.agents; }),
      make_key("radio.region",
               one_of<lora_region>({{"eu868", lora_region::eu868}, {"us915", lora_region::us915}}),
               "The LoRa regional plan.", [](auto& o) { return &o.radio.region; }),
      make_key("radio.megahertz", real<double>({0, 1000}),
               "The LoRa channel frequency, whose sub-band sets the duty cycle. 0 means 868.3 or "
               "915, depending on the region.",
               [](auto& o) { return &o.radio.megahertz; }),
      make_key("radio.speed", real<double>({1, 1e6}),
               "The speed-up factor of the clock of emulated agents and their radios.",
               [](auto& o) { return &o.radio.speed; }),
      make_key(
          "radio.key", path(true),
          "The gateway's key file, created by `starling keygen`. Emulated agents do not need it.",
          [](auto& o) { return &o.radio.key; }),
      make_key("radio.images", path(true),
               "The directory that contains `BOARD/PROFILE.elf`. If empty, it is the output "
               "directory of `deploy/firmware/build.sh`.",
               [](auto& o) { return &o.radio.images; })};
}

}  // namespace starling::deploy

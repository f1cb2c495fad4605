#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "messages/agent/change_coding.hpp"
#include "messages/types/defaulted.hpp"
#include "transports/radio/radio_options.hpp"

namespace starling {

/// Firmware that does the work of one node, and the radio that reaches it.
struct agent_options : link::radio {
  std::string name{};
  /// "/dev/ttyUSB0", "tcp://HOST:PORT", "unix:PATH", "mqtt[s]://HOST:PORT/TOPIC"; or emulated:
  /// "qemu:BOARD", and "native" for the same sources in this process. Agents with the same real
  /// port share its modem.
  std::string port = "native";
  bool signs = false;                  ///< Its profile is embedded_alloc, not embedded_min.
  std::filesystem::path public_key{};  ///< Of one that signs and is not emulated.
  bool streamed = true;                ///< It is sent its node's share of the data, and has no own.
  bool fixed_point = false;
  messages::change_coding coding = messages::change_coding::int8;
  std::size_t top_k = 0;  ///< 0: as many as its profile allows.
  double drift = 0.02;    ///< The change of its loss that is worth an update.

  // Faults of an emulated one, by round; 0: never.
  std::uint64_t reboots_in = 0;
  std::uint64_t silent_from = 0;
  bool lies = false;  ///< It learns wrong labels.

  [[nodiscard]] bool emulated() const { return port == "native" || port.starts_with("qemu:"); }
  [[nodiscard]] bool is_emulated_lora() const {
    return emulated() && kind == link::radio_class::lora;
  }
  [[nodiscard]] bool uses_mqtt() const {
    return port.starts_with("mqtt:") || port.starts_with("mqtts:");
  }
};

/// Firmware at the leaves.
struct radio_options {
  std::vector<agent_options> agents{};  ///< They are the first nodes, in this order.
  link::lora_region region = link::lora_region::eu868;
  double megahertz = 0;            ///< Of LoRa; 0: the region's usual channel.
  double speed = 1;                ///< How much faster the clock of emulated agents runs.
  std::filesystem::path key{};     ///< The gateway's key file.
  std::filesystem::path images{};  ///< Empty: where deploy/firmware/build.sh puts them.
  link::mqtt_options mqtt{};
  defaulted<bool> shared_medium{};  ///< Emulated LoRa agents hear each other's packets.
};

}  // namespace starling

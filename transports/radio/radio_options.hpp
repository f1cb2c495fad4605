#pragma once

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>

namespace starling::link {

enum class radio_class : unsigned char { wire, lora, ble, wifi };
enum class lora_region : unsigned char { eu868, us915, as923, au915 };
/// The LoRaWAN network server whose MQTT messages carry an agent's packets.
enum class network_server : unsigned char { none, chirpstack, things_stack };
/// How packets are framed on the line to a modem.
enum class modem_kind : unsigned char { transparent, kiss };

/// What lies between a gateway and one agent.
struct radio {
  radio_class kind = radio_class::wire;
  std::size_t data_rate = 0;                   ///< LoRa: of the regional plan.
  std::size_t mtu = 247;                       ///< BLE: the ATT MTU that is agreed on, 23 … 517.
  std::chrono::microseconds interval{30'000};  ///< BLE: between connection events.
  bool ts004 = false;                          ///< Parity of LoRaWAN TS004, not Reed–Solomon.
  double watts = 0.1;                          ///< That the agent's radio draws while it is on air.

  // Of the emulator.
  double loss = 0;
  double load = 0;        ///< Strangers' packets per packet time, which collide with ours.
  double snr_db = 10;     ///< LoRa.
  bool adaptive = false;  ///< LoRa: the data rate follows the SNR.
  std::chrono::microseconds gap{};  ///< Without a connection, as when roaming …
  std::chrono::microseconds gap_every =
      std::chrono::minutes(1);  ///< … at the end of each of these.

  std::size_t baud = 115'200;  ///< The speed of a serial line.
  link::network_server network_server = link::network_server::none;
  std::size_t f_port = 1;  ///< With a network server: the LoRaWAN port of the packets.
  std::optional<std::size_t> downlink_rate{};  ///< LoRa; none: see `downlink_rate_of`.
  bool dwell_limit = true;  ///< AS923 and AU915: a packet is on air for at most 400 ms.
  modem_kind modem = modem_kind::transparent;
};

/// How a gateway logs in to its MQTT broker. The options never hold the password itself.
struct mqtt_options {
  std::string user{};
  std::filesystem::path password_file{};  ///< Empty: the variable STARLING_MQTT_PASSWORD.
  std::filesystem::path ca_file{};        ///< Empty: the system's certificate authorities.
  std::filesystem::path cert_file{};      ///< A client certificate.
  std::filesystem::path key_file{};       ///< Its private key.
};

}  // namespace starling::link

#pragma once

#include "transports/radio/lora.hpp"
#include "transports/radio/packet_line.hpp"

namespace starling::transports {

/// A gateway's transceiver. Its *stations* are the agents that it serves, numbered from 0.
class modem {
 public:
  static constexpr std::size_t unread_packets_max = 1024;  ///< Of a station; more are lost.

  virtual ~modem() = default;

  /// Transmits from `start` on, at the rate of `station`. False: that one is known to have lost it.
  virtual bool send(std::size_t station, const radio_packet& packet, radio_time start) = 0;
  /// What has come from `station`. Packets of other gateways and their agents are dropped.
  std::vector<radio_packet> receive(std::size_t station, radio_time now);
  /// The serial line that reaches it.
  virtual packet_line& line(std::size_t station) = 0;
  /// Whether an answer comes within its listening window or never.
  [[nodiscard]] virtual bool is_emulated() const = 0;

  [[nodiscard]] std::size_t stations() const { return stations_.size(); }
  [[nodiscard]] messages::agent_address address(std::size_t station) const {
    return stations_[station].address;
  }

 protected:
  std::size_t add_address(messages::agent_address address);

 private:
  virtual std::vector<radio_packet> listen(radio_time now) = 0;

  struct served_station {
    messages::agent_address address;
    std::vector<radio_packet> unread{};
  };
  std::vector<served_station> stations_;
};

/// A real modem, or a cable.
class line_modem final : public modem {
 public:
  explicit line_modem(packet_line line) : line_(std::move(line)) {}

  std::size_t add_station(messages::agent_address address) { return add_address(address); }
  bool send(std::size_t /*station*/, const radio_packet& packet, radio_time /*start*/) override {
    line_.write(packet);
    return true;
  }
  packet_line& line(std::size_t /*station*/) override { return line_; }
  [[nodiscard]] bool is_emulated() const override { return false; }

 private:
  std::vector<radio_packet> listen(radio_time /*now*/) override { return line_.read(); }

  packet_line line_;
};

}  // namespace starling::transports

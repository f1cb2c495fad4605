#pragma once

#include "transports/radio/modem.hpp"
#include "transports/radio/radio.hpp"

namespace starling::transports {

/// One channel with a gateway and emulated boards. Every board at the same data rate hears every
/// packet of the gateway, less its own losses. A radio is deaf while it sends, and packets that
/// overlap are all lost.
class emulated_medium final : public modem {
 public:
  struct board {
    packet_line line;
    std::shared_ptr<const radio> link;
    air losses;
  };
  /// Each packet, with its start and airtime. The gateway is sender 0, and station i is i + 1.
  using air_callback = std::function<void(std::size_t sender, radio_time, radio_time)>;

  explicit emulated_medium(air_callback on_air = {}) : on_air_(std::move(on_air)) {}

  std::size_t add_station(messages::agent_address address, board one);
  /// In the order of their starts.
  bool send(std::size_t station, const radio_packet& packet, radio_time start) override;
  packet_line& line(std::size_t station) override { return boards_[station].line; }
  [[nodiscard]] bool is_emulated() const override { return true; }

 private:
  struct answer {
    radio_time start, end;
    radio_packet packet;
  };

  std::vector<radio_packet> listen(radio_time now) override;
  /// Loses the answers that are on air in this time; returns whether there are any.
  bool collide(radio_time start, radio_time end);
  void transmit_answers(std::size_t station, radio_time start);

  air_callback on_air_;
  std::vector<board> boards_;
  std::vector<answer> answers_;
};

}  // namespace starling::transports

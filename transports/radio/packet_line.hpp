#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "messages/agent/agent_address.hpp"
#include "messages/agent/profile.hpp"
#include "transports/framing/cobs.hpp"
#include "transports/framing/kiss.hpp"
#include "transports/radio/byte_pipe.hpp"
#include "transports/radio/radio_options.hpp"

namespace starling::transports {

struct radio_packet {
  std::optional<messages::agent_address> address{};  ///< None: its agent has the medium to itself.
  std::vector<std::byte> bytes{};                    ///< What follows the address.
  bool is_lost = false;  ///< Only an emulated medium returns such packets, to be counted.
};

/// Packets over the serial line to a modem or a board.
class packet_line {
 public:
  /// Is given the agent's lines, in printable ASCII.
  using log_callback = std::function<void(const std::string&)>;

  explicit packet_line(std::unique_ptr<byte_pipe> pipe,
                       starling::link::modem_kind framing = starling::link::modem_kind::transparent,
                       log_callback on_log = {})
      : pipe_(std::move(pipe)), framing_(framing), on_log_(std::move(on_log)) {}

  /// For KISS, it has an address.
  void write(const radio_packet& packet);
  std::vector<radio_packet> read();
  /// Beside the radio, as a sensor's wire is.
  void feed(std::span<const std::byte> sample) { write_frame(line_port::sensor, sample); }
  void power(bool on) { pipe_->power(on); }
  [[nodiscard]] std::uint64_t frames_damaged() const { return frames_.damaged() + kiss_.damaged(); }

 private:
  void write_frame(line_port port, std::span<const std::byte> payload);
  void take_frame(std::vector<radio_packet>& packets);

  std::unique_ptr<byte_pipe> pipe_;
  starling::link::modem_kind framing_;
  log_callback on_log_;
  cobs_reader<sizeof(messages::agent_address) + messages::embedded_alloc.packet_bytes_max> frames_;
  kiss_reader kiss_;
};

}  // namespace starling::transports

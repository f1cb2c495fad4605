#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

// The frames between a host and a packet modem (Chepponis, Karn 1987, "The KISS TNC").

namespace starling::transports {

/// A data frame for the modem's first port.
std::vector<std::byte> kiss_frame(std::span<const std::byte> packet);

/// Finds the data frames of the first port in any bytes. Commands and reports are skipped.
class kiss_reader {
 public:
  static constexpr std::size_t packet_bytes_max = 1024;

  /// True: a packet is whole, and stays until the next call.
  bool take(std::byte next);
  [[nodiscard]] std::span<const std::byte> packet() const { return std::span(frame_).subspan(1); }
  /// Frames that were too long, or had an invalid escape.
  [[nodiscard]] std::uint32_t damaged() const { return damaged_; }

 private:
  enum class state : unsigned char { before_first_frame, at_start, inside, escaped, damaged };

  state state_ = state::before_first_frame;
  std::vector<std::byte> frame_;
  std::uint32_t damaged_ = 0;
};

}  // namespace starling::transports

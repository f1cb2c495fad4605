#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

// Frames on a serial line: a port, a payload and their CRC-32, stuffed so that 0 stands between
// frames alone (Cheshire, Baker 1999, "Consistent overhead byte stuffing").

namespace starling::transports {

/// What a frame on an agent's line is for. Only `radio` and `addressed` go on the air.
enum class line_port : unsigned char {
  radio,      ///< A packet.
  sensor,     ///< A sample for the agent.
  log,        ///< A line of text from it.
  echo,       ///< Comes back when all before it is worked off.
  addressed,  ///< A packet that begins with an address.
};

/// One more byte of the CRC-32 of IEEE 802.3, which begins with all bits set and ends inverted.
constexpr std::uint32_t crc32_step(std::uint32_t crc, std::byte next) {
  crc ^= std::to_integer<std::uint32_t>(next);
  for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1U) ^ (0xedb88320U & (0 - (crc & 1U)));
  return crc;
}

/// Calls `put` with each byte of a frame. A 0 goes first, too: noise before it spoils nothing.
void write_cobs_frame(line_port port, std::span<const std::byte> payload, auto&& put) {
  std::uint32_t crc = crc32_step(~0U, static_cast<std::byte>(port));
  for (const std::byte b : payload) crc = crc32_step(crc, b);
  const auto at = [&](std::size_t i) {
    if (i == 0) return static_cast<std::byte>(port);
    return i <= payload.size() ? payload[i - 1]
                               : static_cast<std::byte>(~crc >> (8 * (i - 1 - payload.size())));
  };
  const std::size_t size = 1 + payload.size() + sizeof crc;
  put(std::byte{0});
  for (std::size_t i = 0; i <= size;) {
    std::size_t run = 0;
    while (run < 254 && i + run < size && at(i + run) != std::byte{0}) ++run;
    put(static_cast<std::byte>(run + 1));
    for (const auto end = i + run; i < end; ++i) put(at(i));
    if (run < 254) ++i;
  }
  put(std::byte{0});
}

/// Finds frames in any bytes; after damage, from the next frame on.
template <std::size_t PayloadMax>
class cobs_reader {
 public:
  /// True: a frame is whole, and stays until the next call.
  bool take(std::byte next) {
    const auto code = std::to_integer<unsigned>(next);
    if (code == 0) return end();
    if (left_ > 0) {
      --left_;
      keep(next);
    } else {
      if (zero_follows_) keep(std::byte{0});
      left_ = static_cast<std::uint16_t>(code - 1);
      zero_follows_ = code != 255;
    }
    return false;
  }
  [[nodiscard]] line_port port() const { return static_cast<line_port>(bytes_[0]); }
  [[nodiscard]] std::span<const std::byte> payload() const { return {&bytes_[1], whole_ - around}; }
  /// Frames that were cut short, too long, or of another CRC.
  [[nodiscard]] std::uint32_t damaged() const { return damaged_; }

 private:
  static constexpr std::size_t around = 5;

  void keep(std::byte b) {
    if (size_ < bytes_.size()) bytes_[size_] = b;
    if (size_ <= bytes_.size()) ++size_;
    crc_ = crc32_step(crc_, b);
  }
  bool end() {
    constexpr std::uint32_t residue = 0xdebb20e3;  // of any bytes with their CRC behind them
    const bool sound = left_ == 0 && size_ >= around && size_ <= bytes_.size() && crc_ == residue;
    if (!sound && size_ > 0) ++damaged_;
    whole_ = size_;
    size_ = left_ = 0;
    zero_follows_ = false;
    crc_ = ~0U;
    return sound;
  }

  std::array<std::byte, PayloadMax + around> bytes_{};
  bool zero_follows_ = false;
  std::uint16_t left_ = 0;
  std::uint16_t size_ = 0;
  std::uint16_t whole_ = 0;
  std::uint32_t crc_ = ~0U;
  std::uint32_t damaged_ = 0;
};

}  // namespace starling::transports

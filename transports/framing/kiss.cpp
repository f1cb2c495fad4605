#include "transports/framing/kiss.hpp"

#include <utility>

namespace starling::transports {

namespace {

constexpr std::byte kiss_end{0xc0};
constexpr std::byte kiss_escape{0xdb};
constexpr std::byte kiss_escaped_end{0xdc};
constexpr std::byte kiss_escaped_escape{0xdd};
constexpr std::byte kiss_data{0x00};

}  // namespace

std::vector<std::byte> kiss_frame(std::span<const std::byte> packet) {
  std::vector frame{kiss_end, kiss_data};
  for (const std::byte next : packet) {
    if (next == kiss_end || next == kiss_escape) {
      frame.push_back(kiss_escape);
      frame.push_back(next == kiss_end ? kiss_escaped_end : kiss_escaped_escape);
    } else {
      frame.push_back(next);
    }
  }
  frame.push_back(kiss_end);
  return frame;
}

bool kiss_reader::take(std::byte next) {
  if (next == kiss_end) {
    const auto ended = std::exchange(state_, state::at_start);
    if (ended == state::escaped || ended == state::damaged) ++damaged_;
    return ended == state::inside && frame_.size() > 1 && frame_.front() == kiss_data;
  }
  if (state_ == state::before_first_frame || state_ == state::damaged) return false;
  if (state_ == state::at_start) frame_.clear();
  const bool is_escaped = state_ == state::escaped;
  if (frame_.size() > packet_bytes_max ||
      (is_escaped && next != kiss_escaped_end && next != kiss_escaped_escape)) {
    state_ = state::damaged;
  } else if (next == kiss_escape) {
    state_ = state::escaped;
  } else {
    const auto original = next == kiss_escaped_end ? kiss_end : kiss_escape;
    frame_.push_back(is_escaped ? original : next);
    state_ = state::inside;
  }
  return false;
}

}  // namespace starling::transports

#pragma once

#include <algorithm>
#include <map>
#include <utility>

#include "transports/framing/responder.hpp"
#include "transports/radio/emulated_medium.hpp"

namespace starling::transports {

/// Answers each block with itself.
struct echoing_agent : byte_pipe {
  std::optional<messages::agent_address> address;
  cobs_reader<260> frames;
  responder<256> end;
  std::vector<std::byte> said;
  std::size_t frames_heard = 0;
  bool deaf = false;

  explicit echoing_agent(std::optional<messages::agent_address> own = {}) : address(own) {}

  void write(std::span<const std::byte> bytes) override {
    const auto echo = [](auto block, auto room) {
      return std::ranges::copy(block, room.begin()), block.size();
    };
    const auto send = [&](auto packet) {
      std::vector<std::byte> whole(address ? 4 : 0);
      const auto from = address.value_or(messages::agent_address()).uplink();
      if (address) std::memcpy(whole.data(), &from, 4);
      for (const auto b : packet) whole.push_back(b);
      write_cobs_frame(frames.port(), whole, [&](std::byte b) { said.push_back(b); });
    };
    for (const auto b : bytes) {
      if (!frames.take(b) || deaf) continue;
      ++frames_heard;
      const auto payload = frames.payload();
      if (!address && frames.port() == line_port::radio) end.hear(payload, echo, send);
      if (frames.port() == line_port::addressed &&
          messages::agent_address::of_packet(payload) == address)
        end.hear(payload.subspan(4), echo, send);
    }
  }
  std::vector<std::byte> read() override { return std::exchange(said, {}); }
};

using airtimes = std::map<radio_time, radio_time>;  // by start

/// Counts all of each packet that touches the hour.
inline radio_time busiest_hour(const airtimes& all) {
  radio_time most{}, sum{};
  auto oldest = all.begin();
  for (const auto& [start, length] : all) {
    for (sum += length; oldest->first + oldest->second + std::chrono::hours(1) < start; ++oldest)
      sum -= oldest->second;
    most = std::max(most, sum);
  }
  return most;
}

}  // namespace starling::transports

#include "transports/radio/emulated_medium.hpp"

#include <algorithm>

namespace starling::transports {

std::size_t emulated_medium::add_station(messages::agent_address address, board one) {
  boards_.push_back(std::move(one));
  return add_address(address);
}

bool emulated_medium::send(std::size_t station, const radio_packet& packet, radio_time start) {
  const transmission down{0, 1, start, packet.bytes.size(), direction::downlink};
  const auto airtime = boards_[station].link->airtime(down.bytes, down.way);
  if (on_air_) on_air_(0, start, airtime);
  if (collide(start, start + airtime)) return false;
  bool is_heard = false;
  for (std::size_t i = 0; i < boards_.size(); ++i) {
    auto& [line, link, losses] = boards_[i];
    const bool has_same_rate = link->airtime(down.bytes, down.way) == airtime;
    if (!has_same_rate || losses.carry(down, *link) != air::fate::heard) continue;
    is_heard = is_heard || i == station;
    line.write(packet);
    transmit_answers(i, start + airtime + link->turnaround());
  }
  return is_heard;
}

void emulated_medium::transmit_answers(std::size_t station, radio_time start) {
  auto& [line, link, losses] = boards_[station];
  for (auto& packet : line.read()) {
    const auto airtime = link->airtime(packet.bytes.size());
    if (on_air_) on_air_(station + 1, start, airtime);
    const bool has_collided = collide(start, start + airtime);
    packet.is_lost =
        losses.carry({1, 0, start, packet.bytes.size()}, *link) != air::fate::heard || has_collided;
    answers_.push_back({start, start + airtime, std::move(packet)});
    start += airtime;
  }
}

bool emulated_medium::collide(radio_time start, radio_time end) {
  bool any = false;
  for (auto& one : answers_) {
    if (one.start >= end || start >= one.end) continue;
    one.packet.is_lost = true;
    any = true;
  }
  return any;
}

std::vector<radio_packet> emulated_medium::listen(radio_time now) {
  std::vector<radio_packet> ended;
  for (auto& one : answers_) {
    if (one.end <= now) ended.push_back(std::move(one.packet));
  }
  std::erase_if(answers_, [now](const answer& one) { return one.end <= now; });
  return ended;
}

}  // namespace starling::transports

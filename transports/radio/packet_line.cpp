#include "transports/radio/packet_line.hpp"

#include "messages/assertion.hpp"

namespace starling::transports {

using messages::agent_address;
using starling::link::modem_kind;

namespace {

void add_addressed(std::span<const std::byte> bytes, std::vector<radio_packet>& packets) {
  if (bytes.size() < sizeof(agent_address)) return;
  const auto rest = bytes.subspan(sizeof(agent_address));
  packets.push_back({agent_address::of_packet(bytes), {rest.begin(), rest.end()}});
}

}  // namespace

void packet_line::write(const radio_packet& packet) {
  STARLING_ASSERT(packet.address || framing_ != modem_kind::kiss, "a KISS packet has no address");
  if (!packet.address) return write_frame(line_port::radio, packet.bytes);
  std::vector<std::byte> bytes(sizeof(agent_address));
  std::memcpy(bytes.data(), &packet.address->value, bytes.size());
  for (const std::byte next : packet.bytes) bytes.push_back(next);
  if (framing_ == modem_kind::kiss) return pipe_->write(kiss_frame(bytes));
  write_frame(line_port::addressed, bytes);
}

void packet_line::write_frame(line_port port, std::span<const std::byte> payload) {
  std::vector<std::byte> frame;
  write_cobs_frame(port, payload, [&](std::byte b) { frame.push_back(b); });
  pipe_->write(frame);
}

std::vector<radio_packet> packet_line::read() {
  std::vector<radio_packet> packets;
  for (const std::byte next : pipe_->read()) {
    if (framing_ == modem_kind::kiss) {
      if (kiss_.take(next)) add_addressed(kiss_.packet(), packets);
    } else if (frames_.take(next)) {
      take_frame(packets);
    }
  }
  return packets;
}

void packet_line::take_frame(std::vector<radio_packet>& packets) {
  const auto payload = frames_.payload();
  if (frames_.port() == line_port::radio) {
    packets.push_back({.bytes = {payload.begin(), payload.end()}});
  } else if (frames_.port() == line_port::addressed) {
    add_addressed(payload, packets);
  } else if (frames_.port() == line_port::log && on_log_) {
    std::string text;
    for (const auto c : payload)
      text += c >= std::byte{' '} && c <= std::byte{'~'} ? static_cast<char>(c) : '?';
    on_log_(text);
  }
}

}  // namespace starling::transports

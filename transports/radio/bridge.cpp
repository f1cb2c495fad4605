#include "transports/radio/bridge.hpp"

#include <utility>

namespace starling::transports {

bridge::bridge(parts given)
    : parts_(std::move(given)),
      poller_(parts_.link.options().ts004),
      agent_ledger_(parts_.channel->duty()) {}

void bridge::ask(std::span<const std::byte> block, radio_time now) {
  poller_.ask(block);
  phase_ = phase::reserves;
  turn_.reset();
  due_ = now;
}

std::optional<std::span<std::byte>> bridge::step(radio_time now) {
  if (phase_ == phase::reserves) {
    reserve(now);
  } else if (phase_ == phase::transmits) {
    transmit(now);
  } else if (collect(now)) {
    due_.reset();
    return poller_.answer();
  }
  return std::nullopt;
}

bool bridge::uses_network_server() const {
  return parts_.link.options().network_server != starling::link::network_server::none;
}

/// The agent's budget is waited for before the channel is: others use that meanwhile.
void bridge::reserve(radio_time now) {
  // A LoRaWAN modem cannot send a burst: receive windows follow each uplink.
  const radio_time::rep burst_max = uses_network_server() ? 1 : 8;
  const auto& by = parts_.link;
  const auto payload_max = std::min(by.payload_max(), parts_.packet_bytes_max);
  const auto each = by.airtime(payload_max);
  const auto burst = unanswered_ > 0 ? 1 : std::min(burst_max, agent_ledger_.budget() / each);
  if (!turn_)
    turn_ = poller_.next({payload_max, by.symbol_bytes_max(), static_cast<std::size_t>(burst),
                          std::min(by.payload_max(direction::downlink), parts_.packet_bytes_max)});
  const auto answers = each * static_cast<int>(turn_->answers);
  due_ = agent_ledger_.earliest(now, answers);
  if (*due_ > now) return;
  const auto sending = by.airtime(turn_->packet.size(), direction::downlink);
  listening_ = turn_->answers > 0 ? by.turnaround() + answers : radio_time();
  due_ = parts_.channel->reserve(now, sending, listening_);
  if (turn_->answers > 0) agent_ledger_.spend(answers, *due_ + sending + listening_);
  phase_ = phase::transmits;
}

void bridge::transmit(radio_time now) {
  next_packet_ = now;
  ++counts_.packets_down;
  if (parts_.on_turn)
    parts_.on_turn(parts_.link.airtime(turn_->packet.size(), direction::downlink),
                   std::max(radio_time(), listening_ - parts_.link.turnaround()));
  if (carry(0, turn_->packet.size())) put(line_port::radio, turn_->packet);
  due_ = next_packet_ + listening_;
  ++downlinks_since_poll_;
  phase_ = turn_->answers > 0 ? phase::collects : phase::reserves;
  if (phase_ == phase::collects) await_answers(*due_);
  turn_.reset();
}

void bridge::await_answers(radio_time window_end) {
  const int downlinks = std::exchange(downlinks_since_poll_, 0);
  const auto expected =
      window_end + queue_time_per_downlink * (uses_network_server() ? downlinks : 0);
  pending_ = {.poll = turn_->poll,
              .answers_left = turn_->answers,
              .window_end = window_end,
              .deadline = expected + round_trip_.timeout()};
  round_trip_.polled(turn_->poll.head, expected);
  next_packet_ += parts_.link.turnaround();
}

/// An emulated agent answers within the listening window or never. A real line is read again and
/// again, until the answers have arrived or the deadline has passed.
bool bridge::collect(radio_time now) {
  constexpr radio_time read_interval_min = std::chrono::milliseconds(2);
  constexpr radio_time read_interval_max = std::chrono::seconds(1);
  const bool whole = read_packets(now);
  if (parts_.emulated || whole || pending_.answers_left == 0) pending_.deadline = now;
  if (now >= pending_.deadline && !pending_.heard && !pending_.backing_off) back_off(now);
  if (parts_.emulated || now >= pending_.deadline) {
    phase_ = phase::reserves;
    due_ = std::max(now, pending_.deadline);
  } else {
    const auto interval =
        std::clamp((now - pending_.window_end) / 8, read_interval_min, read_interval_max);
    due_ = std::min(now + interval, pending_.deadline);
  }
  return whole;
}

/// Returns true if the answer is now whole.
bool bridge::read_packets(radio_time now) {
  std::size_t heard = 0;
  bool whole = false;
  for (const std::byte b : parts_.line->read()) {
    if (!frames_.take(b)) continue;
    if (frames_.port() == line_port::log && parts_.on_log) {
      std::string text;
      for (const auto c : frames_.payload())
        text += c >= std::byte{' '} && c <= std::byte{'~'} ? static_cast<char>(c) : '?';
      parts_.on_log(text);
    }
    if (frames_.port() != line_port::radio) continue;
    ++counts_.packets_up;
    if (!carry(1, frames_.payload().size()) || whole) continue;
    const auto outcome = poller_.hear(frames_.payload());
    if (outcome == reassembler::outcome::malformed) {
      ++counts_.packets_malformed;
      continue;
    }
    ++heard;
    match_answer(fragment_head::of(frames_.payload()), now);
    whole = outcome == reassembler::outcome::whole;
  }
  counts_.frames_damaged = frames_.damaged();
  if (heard > 0) heard_at_ = now;
  for (; heard > 0; --heard, unanswered_ = 0) parts_.link.heard();
  return whole;
}

/// Late answers to earlier polls do not end the wait for the latest one.
void bridge::match_answer(const fragment_head& head, radio_time now) {
  round_trip_.received(head, now);
  const auto& poll = pending_.poll;
  const bool same_block = head.block == poll.head.block;
  const bool requested = same_block && pending_.answers_left > 0 &&
                         static_cast<std::uint8_t>(head.first - poll.head.first) < poll.symbols;
  if (same_block && head.symbols == 0) {
    pending_.answers_left = 0;  // the agent lacks symbols of the request
  } else if (requested) {
    --pending_.answers_left;
  }
  // Only one packet that was not requested extends the wait, so that the wait is bounded.
  if (requested || !pending_.heard)
    pending_.deadline = std::max(pending_.deadline, now + round_trip_.timeout());
  pending_.heard = true;
}

void bridge::back_off(radio_time now) {
  constexpr unsigned doublings_max = 8;
  ++counts_.polls_unanswered;
  parts_.link.unanswered();
  pending_.backing_off = true;
  pending_.deadline = now + listening_ * ((1 << std::min(unanswered_++, doublings_max)) - 1);
  if (silent() && now - heard_at_ >= reassembly_timeout && poller_.drop_answer())
    ++counts_.answers_timed_out;
}

bool bridge::carry(std::size_t from, std::size_t bytes) {
  const transmission packet{from, 1 - from, next_packet_, bytes,
                            from == 0 ? direction::downlink : direction::uplink};
  const auto airtime = parts_.link.airtime(bytes, packet.way);
  next_packet_ += airtime;
  counts_.airtime += airtime;
  if (parts_.on_air) parts_.on_air(packet, airtime);
  const bool heard =
      !parts_.emulated || parts_.emulated->carry(packet, parts_.link) == air::fate::heard;
  if (!heard) ++counts_.packets_lost;
  return heard;
}

void bridge::put(line_port port, std::span<const std::byte> payload) {
  std::vector<std::byte> frame;
  write_cobs_frame(port, payload, [&](std::byte b) { frame.push_back(b); });
  parts_.line->write(frame);
}

}  // namespace starling::transports

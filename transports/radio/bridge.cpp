#include "transports/radio/bridge.hpp"

#include <utility>

namespace starling::transports {

bridge::bridge(parts given)
    : parts_(std::move(given)),
      poller_(parts_.link->options().ts004),
      agent_ledger_(parts_.channel->duty()),
      random_(parts_.modem->address(parts_.station).value) {}

void bridge::ask(std::span<const std::byte> block, radio_time now,
                 std::deque<radio_packet> broadcast) {
  poller_.ask(block);
  broadcast_ = std::move(broadcast);
  phase_ = phase::reserves;
  turn_.reset();
  due_ = now;
}

void bridge::end_back_off(radio_time now) {
  poll_now(now);
  unanswered_ = 0;
}

void bridge::poll_now(radio_time now) {
  if (!pending_.backing_off || unanswered_ == 0) return;
  pending_.deadline = std::min(pending_.deadline, now);
  if (due_ && phase_ == phase::reserves) due_ = std::min(*due_, now);
}

std::size_t bridge::downlink_bytes_max() const {
  return std::min(parts_.link->payload_max(direction::downlink), parts_.packet_bytes_max);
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
  return parts_.link->options().network_server != starling::link::network_server::none;
}

/// With the packets of another gateway, which reacts to collisions as this one does.
bool bridge::may_collide() const {
  return parts_.link->options().kind == starling::link::radio_class::lora &&
         !parts_.modem->is_emulated() && !uses_network_server();
}

/// Beside a busy gateway half of the polls fail. If each doubled the wait, a round could stall.
unsigned bridge::polls_per_back_off() const {
  return may_collide() ? 3 : 1;
}

/// The agent's budget is waited for before the channel is: others use that meanwhile.
void bridge::reserve(radio_time now) {
  // A LoRaWAN modem cannot send a burst: receive windows follow each uplink.
  const radio_time::rep burst_max = uses_network_server() ? 1 : 8;
  const auto& by = *parts_.link;
  const auto payload_max = std::min(by.payload_max(), parts_.packet_bytes_max);
  const auto each = by.airtime(payload_max);
  const auto burst = unanswered_ > 0 ? 1 : std::min(burst_max, agent_ledger_.budget() / each);
  if (!broadcast_.empty()) {
    turn_ = {.packet = broadcast_.front().bytes};
  } else if (!turn_) {
    turn_ = poller_.next({payload_max, by.symbol_bytes_max(), static_cast<std::size_t>(burst),
                          downlink_bytes_max()});
  }
  const auto answers = each * static_cast<int>(turn_->answers);
  due_ = agent_ledger_.earliest(now, answers);
  awaits_budget_ = *due_ > now;
  if (awaits_budget_) return;
  const auto sending = by.airtime(turn_->packet.size(), direction::downlink);
  listening_ = turn_->answers > 0 ? by.turnaround() + answers : radio_time();
  // A modem that is late would send the next turn into this one's answers.
  const bool shares_modem = parts_.modem->stations() > 1 && !parts_.modem->is_emulated();
  const auto delay = shares_modem && turn_->answers > 0 ? round_trip_.timeout() : radio_time();
  // Two gateways whose packets have collided would otherwise repeat them at the same time.
  if (unanswered_ > 0 && may_collide())
    parts_.channel->pause(now, std::chrono::floor<radio_time>(listening_ * random_.uniform()));
  due_ = parts_.channel->reserve(now, sending, listening_ + delay);
  if (turn_->answers > 0) agent_ledger_.spend(answers, *due_ + sending + listening_);
  phase_ = phase::transmits;
}

void bridge::transmit(radio_time now) {
  const auto sending = parts_.link->airtime(turn_->packet.size(), direction::downlink);
  ++counts_.packets_down;
  counts_.airtime += sending;
  counts_.gateway_airtime += sending;
  if (parts_.on_turn)
    parts_.on_turn(sending, std::max(radio_time(), listening_ - parts_.link->turnaround()));
  radio_packet packet{.bytes = turn_->packet};
  if (!broadcast_.empty()) {
    packet.address = broadcast_.front().address;
    broadcast_.pop_front();
    ++counts_.packets_broadcast;
  } else if (parts_.addressing == addressing::on) {
    packet.address = parts_.modem->address(parts_.station);
  }
  if (!parts_.modem->send(parts_.station, packet, now)) ++counts_.packets_lost;
  due_ = now + sending + listening_;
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
}

/// An emulated agent answers within the listening window or never. A real line is read again and
/// again, until the answers have arrived or the deadline has passed.
bool bridge::collect(radio_time now) {
  constexpr radio_time read_interval_min = std::chrono::milliseconds(2);
  constexpr radio_time read_interval_max = std::chrono::seconds(1);
  const bool whole = read_packets(now);
  const bool is_emulated = parts_.modem->is_emulated();
  if (is_emulated || whole || pending_.answers_left == 0) pending_.deadline = now;
  if (now >= pending_.deadline && !pending_.heard && !pending_.backing_off) back_off(now);
  if (is_emulated || now >= pending_.deadline) {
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
  for (const auto& packet : parts_.modem->receive(parts_.station, now)) {
    if (!packet.address && parts_.addressing == addressing::on) continue;  // of another agent
    ++counts_.packets_up;
    counts_.airtime += parts_.link->airtime(packet.bytes.size());
    if (packet.is_lost) ++counts_.packets_lost;
    if (packet.is_lost || whole) continue;
    const auto outcome = poller_.hear(packet.bytes);
    if (outcome == reassembler::outcome::malformed) {
      ++counts_.packets_malformed;
      continue;
    }
    ++heard;
    match_answer(fragment_head::of(packet.bytes), now);
    whole = outcome == reassembler::outcome::whole;
  }
  if (heard > 0) heard_at_ = now;
  for (; heard > 0; --heard, unanswered_ = 0) parts_.link->heard();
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
  parts_.link->unanswered();
  pending_.backing_off = true;
  const auto windows = (1 << std::min(back_offs(), doublings_max)) - 1;
  const bool gives_up = ++unanswered_ % polls_per_back_off() == 0;
  pending_.deadline = gives_up ? now + listening_ * windows : now;
  if (silent() && now - heard_at_ >= reassembly_timeout && poller_.drop_answer())
    ++counts_.answers_timed_out;
}

}  // namespace starling::transports

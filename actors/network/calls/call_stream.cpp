#include "actors/network/calls/call_stream.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

using messages::call_frame;
using messages::call_signal;
using messages::time_point;

namespace {

/// A segment's header and envelope count against the window, too.
constexpr std::size_t segment_overhead = 256;

}  // namespace

void call_stream::connect() {
  connected_ = true;
  established_ = false;
  due_ = call_signal::probe;
}

void call_stream::disconnect() {
  connected_ = established_ = false;
}

void call_stream::reset() {
  if (++session_ == 0) ++session_;
  peer_session_ = 0;
  clear();
}

void call_stream::clear() {
  call_stream fresh(session_, limits_);
  fresh.peer_session_ = peer_session_;
  if (connected_) fresh.connect();
  *this = std::move(fresh);
}

void call_stream::send(call_message message) {
  queue_.push_back(std::move(message));
}

call_stream::outcome call_stream::receive(const call_frame& frame, const segment_filter& expected,
                                          time_point now) {
  outcome out;
  if (!connected_) return out;
  if (frame.session == 0) return {.rejected = true};
  const auto before = std::exchange(peer_session_, frame.session);
  out.restarted = before != 0 && before != frame.session;
  if (out.restarted) clear();
  if (frame.peer_session != session_) {
    due_ = call_signal::probe;
    return out;
  }
  if (frame.received > acknowledged_ + unacknowledged_.size()) {
    reset();
    return {.restarted = true, .rejected = true};
  }
  acknowledge(frame.received, now);
  out.established = !std::exchange(established_, true);
  if (out.established || frame.signal == call_signal::resend) sent_ = 0;
  if (frame.signal == call_signal::probe) {
    due_ = frame.sequence > received_ ? call_signal::resend : call_signal::ack;
  }
  if (frame.signal == call_signal::data) take_segment(frame, expected, out);
  if (frame.signal == call_signal::data && assembly_.collecting()) last_transfer_ = now;
  return out;
}

void call_stream::acknowledge(std::uint64_t received, time_point now) {
  for (; acknowledged_ < received; ++acknowledged_) {
    const auto& [message, bytes] = unacknowledged_.front();
    if (bytes.size() < message.content.size()) last_transfer_ = now;
    window_used_ -= bytes.size() + segment_overhead;
    unacknowledged_.pop_front();
    if (sent_ > 0) --sent_;
    probe_at_ = now + limits_.probe_after;
  }
}

void call_stream::take_segment(const call_frame& frame, const segment_filter& expected,
                               outcome& out) {
  if (!due_) due_ = call_signal::ack;
  if (frame.sequence < received_) return;
  if (frame.sequence > received_) {
    // Once for each gap: all segments that are under way behind it arrive here.
    if (!std::exchange(gap_reported_, true)) due_ = call_signal::resend;
    return;
  }
  ++received_;
  gap_reported_ = false;
  using enum message_assembly::status;
  const auto status = assembly_.add(frame.segment, expected);
  out.rejected = status == unexpected;
  if (status == complete) out.message = assembly_.take();
  if (status == malformed) {
    reset();
    out = {.restarted = true, .rejected = true};
  }
}

void call_stream::fill_window() {
  while (!queue_.empty()) {
    const auto rest = queue_.front().content.bytes.subspan(offset_);
    const auto bytes = rest.first(std::min(rest.size(), limits_.segment_max));
    const auto cost = bytes.size() + segment_overhead;
    if (window_used_ > 0 && window_used_ + cost > limits_.window) return;
    window_used_ += cost;
    unacknowledged_.push_back({queue_.front(), bytes});
    offset_ += bytes.size();
    if (bytes.size() < rest.size()) continue;
    queue_.pop_front();
    offset_ = 0;
  }
}

call_frame call_stream::header(call_signal signal) const {
  return {session_, peer_session_, acknowledged_ + sent_, received_, signal};
}

std::vector<call_frame> call_stream::poll(time_point now) {
  std::vector<call_frame> frames;
  if (!connected_) return frames;
  const auto deadline = next_deadline();
  const bool probe = (deadline && now >= *deadline) || due_ == call_signal::probe;
  if (!deadline || probe) probe_at_ = now + limits_.probe_after;
  if (established_) fill_window();
  for (; established_ && sent_ < unacknowledged_.size(); ++sent_) {
    const auto& [message, bytes] = unacknowledged_[sent_];
    frames.push_back(header(call_signal::data));
    frames.back().segment = {message.kind, message.id, message.node, message.content.size(),
                             messages::shared_bytes(bytes)};
  }
  if (due_ == call_signal::resend) frames.push_back(header(call_signal::resend));
  if (probe) frames.push_back(header(call_signal::probe));
  if (due_ && frames.empty()) frames.push_back(header(call_signal::ack));
  due_.reset();
  return frames;
}

std::optional<time_point> call_stream::next_deadline() const {
  const bool waiting = connected_ && (!established_ || sent_ > 0);
  return waiting ? std::optional(probe_at_) : std::nullopt;
}

}  // namespace starling::actors

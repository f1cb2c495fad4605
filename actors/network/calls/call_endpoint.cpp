#include "actors/network/calls/call_endpoint.hpp"

#include <algorithm>

namespace starling::actors {

call_endpoint::call_endpoint(endpoint_options options)
    : options_(std::move(options)),
      streams_(options_.hosts.list.size(), call_stream(options_.session, options_.limits)) {}

call_effects call_endpoint::step(call_event::any event, messages::time_point now) {
  now_ = now;
  if (!start_deadline_) start_deadline_ = now + hosts().start_within;
  std::visit([this](auto& one) { handle(one); }, event);
  deadline_.reset();
  if (!ended_) advance();
  for (std::size_t host = 0; host < streams_.size(); ++host) {
    for (auto& frame : streams_[host].poll(now)) {
      effects_.frames.emplace_back(host, std::move(frame));
    }
  }
  return std::exchange(effects_, {});
}

std::optional<messages::time_point> call_endpoint::next_deadline() const {
  auto earliest = deadline_;
  for (const auto& one : streams_) {
    const auto next = one.next_deadline();
    if (next && (!earliest || *next < *earliest)) earliest = next;
  }
  return earliest;
}

void call_endpoint::handle(const call_event::disconnected& event) {
  streams_[event.host].disconnect();
  on_disconnected(event);
}

void call_endpoint::handle(const call_event::announced& event) {
  streams_[event.host].connect();
}

void call_endpoint::handle(const call_event::foreign& event) {
  if (!ended_) on_foreign(event);
}

void call_endpoint::handle(const call_event::frame& event) {
  const auto host = event.host;
  auto outcome = streams_[host].receive(
      event.content, [&](const auto& first) { return expects(host, first); }, now_);
  if (outcome.rejected) ++effects_.rejected;
  if (ended_) return;
  if (outcome.restarted) on_restarted(host);
  if (outcome.established) on_established(host);
  if (outcome.message) on_message(host, *std::move(outcome.message));
}

void call_endpoint::handle(call_event::local& event) {
  on_local(std::move(event.message));
}

bool call_endpoint::reached(messages::time_point time) {
  if (now_ >= time) return true;
  deadline_ = std::min(time, deadline_.value_or(time));
  return false;
}

void call_endpoint::end(call_ending how) {
  if (!std::exchange(ended_, true)) effects_.ended = std::move(how);
}

bool call_endpoint::has_quorum_without(const std::vector<std::size_t>& absent) const {
  host_set present(hosts().list.size(), true);
  for (const auto host : absent) present[host] = false;
  if (options_.majority) return options_.majority->is_met(present);
  weighted_quorum nodes{.share = options_.quorum};
  nodes.weights.reserve(present.size());
  for (const auto& host : hosts().list) nodes.weights.push_back(host.is_seat() ? 0 : host.nodes);
  return nodes.is_met(present);
}

messages::duration call_endpoint::wait_for_majority() const {
  return options_.majority ? hosts().return_within : messages::duration();
}

std::string call_endpoint::no_quorum(const std::vector<std::size_t>& absent) const {
  std::string names;
  for (const auto host : absent) names += (names.empty() ? "" : ", ") + hosts().list[host].name;
  return "the others did not come: " + names + " (see hosts.start_within and " +
         (options_.majority ? "hosts.return_within)" : "rounds.quorum)");
}

}  // namespace starling::actors

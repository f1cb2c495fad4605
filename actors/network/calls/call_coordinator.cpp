#include "actors/network/calls/call_coordinator.hpp"

#include <algorithm>

namespace starling::actors {

using messages::call_kind;

call_coordinator::call_coordinator(endpoint_options options) : call_endpoint(std::move(options)) {
  std::uint32_t nodes = 0;
  for (const auto& host : hosts().list) {
    nodes += static_cast<std::uint32_t>(host.nodes);
    peers_.push_back({nodes});
  }
  peers_[here()].joined = true;
  set_reachable(here(), true);
}

std::size_t call_coordinator::host_of(std::uint32_t node) const {
  const auto found = std::ranges::upper_bound(peers_, node, {}, &peer::nodes_end);
  return static_cast<std::size_t>(found - peers_.begin());
}

bool call_coordinator::expects(std::size_t host, const messages::call_segment& first) const {
  if (first.kind == call_kind::close) return true;
  if (first.kind != call_kind::reply && first.kind != call_kind::failure) return false;
  const auto found = pending_.find(first.node);
  return host_of(first.node) == host && found != pending_.end() &&
         found->second.front().id == first.id;
}

void call_coordinator::on_message(std::size_t host, call_message message) {
  if (message.kind == call_kind::close) return remove(host, "has left");
  complete(std::move(message));
}

void call_coordinator::on_local(call_message message) {
  if (message.kind == call_kind::request) return submit(std::move(message));
  if (message.kind == call_kind::close) return close(std::move(message));
  complete(std::move(message));
}

void call_coordinator::submit(call_message request) {
  const auto host = host_of(request.node);
  std::string error;
  if (closing_) {
    error = "the network is closed";
  } else if (host == peers_.size()) {
    error = "there is no node " + std::to_string(request.node);
  } else if (!peers_[host].joined) {
    error = "host " + hosts().list[host].name + " is not connected";
  }
  if (!error.empty()) {
    return effects().replies.push_back(failure_of(request.id, request.node, error));
  }
  auto& queue = pending_[request.node];
  queue.push_back(std::move(request));
  if (queue.size() == 1) dispatch(queue.front());
}

void call_coordinator::dispatch(const call_message& request) {
  const auto host = host_of(request.node);
  if (host == here()) return effects().requests.push_back(request);
  stream(host).send(request);
}

void call_coordinator::complete(call_message reply) {
  const auto found = pending_.find(reply.node);
  if (found == pending_.end() || found->second.front().id != reply.id) return;  // it has failed
  effects().replies.push_back(std::move(reply));
  found->second.pop_front();
  if (!found->second.empty()) return dispatch(found->second.front());
  pending_.erase(found);
}

void call_coordinator::fail_requests(std::size_t host, const std::string& reason) {
  std::erase_if(pending_, [&](const auto& entry) {
    if (host_of(entry.first) != host) return false;
    for (const auto& request : entry.second) {
      effects().replies.push_back(failure_of(request.id, request.node, reason));
    }
    return true;
  });
}

void call_coordinator::remove(std::size_t host, const std::string& what_happened) {
  auto& one = peers_[host];
  if (one.joined && !closing_) effects().news.emplace_back(host, what_happened);
  one.joined = false;
  one.give_up_at.reset();
  set_reachable(host, false);
  fail_requests(host, "host " + hosts().list[host].name + " " + what_happened);
}

void call_coordinator::set_reachable(std::size_t host, bool reachable) {
  if (std::exchange(peers_[host].reachable, reachable) == reachable) return;
  auto& all = effects().reachable.emplace();
  for (const auto& one : peers_) all.push_back(one.reachable);
}

void call_coordinator::on_established(std::size_t host) {
  if (closing_) return stream(host).send(*closing_);
  auto& one = peers_[host];
  if (!std::exchange(one.joined, true)) effects().news.emplace_back(host, "has joined");
  one.give_up_at.reset();
  set_reachable(host, true);
}

void call_coordinator::on_disconnected(const call_event::disconnected& event) {
  auto& one = peers_[event.host];
  set_reachable(event.host, false);
  if (event.rejected) {
    remove(event.host, "is rejected");
    stream(event.host).reset();
  } else if (one.joined && !one.give_up_at) {
    one.give_up_at = now() + hosts().silence_max;
  }
}

void call_coordinator::on_restarted(std::size_t host) {
  remove(host, "has restarted");
}

void call_coordinator::on_foreign(const call_event::foreign& event) {
  if (std::exchange(peers_[event.host].reported_foreign, true)) return;
  effects().news.emplace_back(event.host, "trains a swarm, and takes no requests");
}

void call_coordinator::close(call_message message) {
  if (closing_) return;
  closing_ = std::move(message);
  close_deadline_ = now() + hosts().finish_within;
  for (std::size_t host = 0; host < peers_.size(); ++host) {
    fail_requests(host, "the network is closed");
    if (!stream(host).established()) continue;
    if (stream(host).idle()) {
      stream(host).send(*closing_);
    } else {
      stream(host).reset();  // drops the requests that wait; `on_established` sends the message
    }
  }
}

void call_coordinator::advance() {
  for (std::size_t host = 0; host < peers_.size(); ++host) {
    const auto limit = peers_[host].give_up_at;
    if (!limit || !reached(*limit)) continue;
    remove(host, "is lost");
    stream(host).reset();
  }
  if (!started_ && !closing_) check_start();
  if (closing_) check_end();
}

void call_coordinator::check_start() {
  std::vector<std::size_t> absent;
  for (std::size_t host = 0; host < peers_.size(); ++host) {
    if (!peers_[host].reachable && !hosts().list[host].is_seat()) absent.push_back(host);
  }
  if (!absent.empty() && !reached(start_deadline())) return;
  if (!has_quorum_without(absent)) {
    error_ = no_quorum(absent);
    return close({call_kind::close, 0, 0, payload::of(error_)});
  }
  for (const auto host : absent) effects().news.emplace_back(host, "has not come yet");
  started_ = effects().started = true;
}

void call_coordinator::check_end() {
  for (std::size_t host = 0; host < peers_.size(); ++host) {
    if (host == here() || !peers_[host].reachable) continue;
    const bool informed = stream(host).established() && stream(host).idle();
    if (!informed && !reached(close_deadline_)) return;
  }
  end({error_});
}

}  // namespace starling::actors

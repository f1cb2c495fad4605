#include "actors/network/calls/call_server.hpp"

namespace starling::actors {

using messages::call_kind;

call_server::call_server(endpoint_options options) : call_endpoint(std::move(options)) {
  for (std::size_t host = 0; host < here(); ++host) nodes_begin_ += hosts().list[host].nodes;
  effects().started = true;
}

std::string call_server::coordinator_name() const {
  return "the coordinator, host " + hosts().list[coordinator].name + ",";
}

bool call_server::expects(std::size_t host, const messages::call_segment& first) const {
  if (host != coordinator) return false;
  if (first.kind == call_kind::close) return true;
  const bool local =
      first.node >= nodes_begin_ && first.node - nodes_begin_ < hosts().list[here()].nodes;
  const auto found = busy_.find(first.node);
  const bool free = found == busy_.end() || (found->second.abandoned && !found->second.next);
  return first.kind == call_kind::request && local && free;
}

void call_server::on_message(std::size_t /*host*/, call_message message) {
  if (message.kind == call_kind::request) return run(std::move(message));
  const std::string reason(message.content.text());
  end({reason.empty() ? reason : coordinator_name() + " has failed: " + reason});
}

void call_server::run(call_message request) {
  if (close_deadline_) return;
  const auto [node, was_free] = busy_.try_emplace(request.node);
  if (was_free) return effects().requests.push_back(std::move(request));
  node->second.next = std::move(request);
}

void call_server::on_local(call_message message) {
  if (ended() || close_deadline_) return;
  if (message.kind == call_kind::close) {
    close_deadline_ = now() + hosts().finish_within;
    return stream(coordinator).send(std::move(message));
  }
  auto node = busy_.extract(message.node);
  if (!node) return;
  if (!node.mapped().abandoned) stream(coordinator).send(std::move(message));
  if (node.mapped().next) run(*std::move(node.mapped().next));
}

void call_server::on_established(std::size_t host) {
  if (host != coordinator) return;
  if (!met_ || lost_at_) effects().news.emplace_back(host, "is connected");
  met_ = true;
  foreign_ = false;
  lost_at_.reset();
}

void call_server::on_disconnected(const call_event::disconnected& event) {
  if (event.host != coordinator || !met_ || lost_at_ || ended()) return;
  lost_at_ = now();
  if (!close_deadline_) effects().news.emplace_back(event.host, "is disconnected");
}

void call_server::on_restarted(std::size_t host) {
  if (host != coordinator) return;
  for (auto& [node, state] : busy_) state = {.abandoned = true};
}

void call_server::on_foreign(const call_event::foreign& event) {
  if (event.host != coordinator || std::exchange(foreign_, true)) return;
  effects().news.emplace_back(event.host, "trains a swarm, and sends no requests");
}

void call_server::advance() {
  if (close_deadline_) {
    const auto& line = stream(coordinator);
    if (!line.established() || line.idle() || reached(*close_deadline_)) end({});
  } else if (!met_ && reached(start_deadline())) {
    const auto* why = foreign_ ? " trains a swarm, and sends no requests"
                               : " was not reached within hosts.start_within";
    end({coordinator_name() + why});
  } else if (lost_at_ && reached(*lost_at_ + hosts().return_within)) {
    end({coordinator_name() + " is lost, and did not return within hosts.return_within"});
  }
}

}  // namespace starling::actors

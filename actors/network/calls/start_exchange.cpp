#include "actors/network/calls/start_exchange.hpp"

#include <algorithm>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"

namespace starling::actors {

using messages::call_kind;

start_exchange::start_exchange(endpoint_options options, payload own)
    : call_endpoint(std::move(options)),
      table_(hosts().list, here()),
      own_(std::move(own)),
      neighbours_(hosts().list.size()) {
  table_.own().offers = own_.size() > 0;
}

bool start_exchange::expects(std::size_t host, const messages::call_segment& first) const {
  if (first.kind == call_kind::start_payload) return neighbours_[host].asked == first.node;
  return first.kind == call_kind::start_state || first.kind == call_kind::start_request;
}

void start_exchange::on_message(std::size_t host, call_message message) {
  if (message.kind == call_kind::start_request) {
    neighbours_[host].wants = message.node;
  } else if (message.kind == call_kind::start_payload) {
    neighbours_[host].asked.reset();
    fetched_ = std::move(message);
  } else {
    const auto state = messages::decode<start_state>(message.content.bytes);
    if (!state || !table_.update(host, *state)) ++effects().rejected;
  }
}

void start_exchange::on_established(std::size_t host) {
  neighbours_[host].sent.clear();  // it has forgotten this host's state with the connection
}

void start_exchange::on_disconnected(const call_event::disconnected& event) {
  table_.mark(event.host, start_phase::unknown);
}

void start_exchange::on_restarted(std::size_t host) {
  neighbours_[host] = {};
}

void start_exchange::on_foreign(const call_event::foreign& event) {
  table_.mark(event.host, start_phase::outside);
  if (event.running && !result_) follow_others(table_.own().offers);
}

void start_exchange::on_other_data() {
  if (result_ || table_.own().offers) return;
  own_ = payload::of(std::string("other data"));
  table_.own().offers = true;
}

void start_exchange::follow_others(bool data_differ) {
  end({.data_differ = data_differ});
}

void start_exchange::advance() {
  if (!result_) decide();
  for (std::size_t host = 0; host < neighbours_.size(); ++host) {
    if (stream(host).established()) inform(host);
  }
  if (result_) leave();
}

void start_exchange::decide() {
  auto& own = table_.own();
  if (const auto source = table_.decided()) {
    // Nothing is fetched on this word alone, or any host could choose the parameters of all.
    const bool agreed = held_ && *source == table_.own().source && parameters_of(*source);
    return agreed ? finish(*source) : follow_others(*source < hosts().list.size());
  }
  own.phase = start_phase::waiting;
  own.overdue = reached(start_deadline());
  const auto absent = table_.absent();
  if (!absent.empty() && !(table_.any_overdue() && has_quorum_without(absent))) {
    if (own.overdue && reached(start_deadline() + wait_for_majority())) end({no_quorum(absent)});
    return;
  }
  if (!settled_at_) settled_at_ = now();
  const auto source = table_.first_offer();
  if (!parameters_of(source)) return fetch(source);
  own.phase = start_phase::holding;
  own.source = source;
  held_ = true;
  if (all_hold(source) || stalled()) finish(source);
}

void start_exchange::fetch(std::uint32_t source) {
  const auto host = table_.route(source);
  if (std::exchange(neighbours_[host].asked, source) != source) {
    stream(host).send({call_kind::start_request, 0, source});
  }
  if (!stalled()) return;
  end({"the initial parameters of host " + hosts().list[source].name +
       " did not arrive within hosts.start_within"});
}

bool start_exchange::all_hold(std::uint32_t source) const {
  return std::ranges::all_of(table_.entries(), [&](const start_entry& entry) {
    return !entry.takes_part() || (entry.phase >= start_phase::holding && entry.source == source);
  });
}

bool start_exchange::stalled() {
  auto last = *settled_at_;
  for (std::size_t host = 0; host < neighbours_.size(); ++host) {
    last = std::max(last, stream(host).last_transfer());
  }
  return reached(last + hosts().start_within);
}

void start_exchange::finish(std::uint32_t source) {
  table_.own().phase = start_phase::done;
  table_.own().source = source;
  const auto& all = table_.entries();
  const bool alone = std::ranges::count_if(all, &start_entry::takes_part) == 1 &&
                     std::ranges::count(all, start_phase::outside, &start_entry::phase) > 0;
  result_ = {{},
             alone ? std::nullopt : parameters_of(source),
             table_.absent(),
             source < hosts().list.size()};
  // Another host may have seen them just before it left.
  if (!has_quorum_without(result_->absent)) result_->absent.clear();
  leave_deadline_ = now() + hosts().finish_within;
}

void start_exchange::inform(std::size_t host) {
  auto& other = neighbours_[host];
  // One state at a time, so that nothing piles up for a host that acknowledges nothing.
  if (!stream(host).idle()) return;
  if (auto state = table_.state_for(host); state.entries != other.sent) {
    stream(host).send({call_kind::start_state, 0, 0, payload::of(*messages::encode(state))});
    other.sent = std::move(state.entries);
  }
  if (!other.wants) return;
  if (const auto parameters = parameters_of(*other.wants)) {
    stream(host).send({call_kind::start_payload, 0, *other.wants, *parameters});
    other.wants.reset();
  }
}

void start_exchange::leave() {
  for (std::size_t host = 0; host < neighbours_.size(); ++host) {
    const bool informed = !stream(host).established() || stream(host).idle();
    if (!informed && !reached(leave_deadline_)) return;
  }
  end(*result_);
}

std::optional<payload> start_exchange::parameters_of(std::uint32_t source) const {
  if (source == hosts().list.size()) return payload{};
  if (source == here()) return own_;
  return fetched_ && fetched_->node == source ? std::optional(fetched_->content) : std::nullopt;
}

}  // namespace starling::actors

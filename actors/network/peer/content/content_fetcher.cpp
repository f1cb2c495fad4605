#include "actors/network/peer/content/content_fetcher.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "messages/types/timer_table.hpp"

namespace starling::actors {

void content_fetcher::fetch(const fetch_content& command, messages::time_point now,
                            content_effects& out) {
  const auto& id = command.id;
  const bool is_new = !fetches_.contains(id);
  if (is_new && fetches_.size() >= content_fetches_max) {
    out.events.emplace_back(
        content_failed{id, content_error::too_many,
                       std::to_string(content_fetches_max) + " items are already being fetched"});
    return;
  }
  auto& state = fetches_[id];
  if (is_new) {
    const auto item_max = options_->content_item_max;
    state.parked = {id, std::min(command.size_max.value_or(item_max), item_max).value};
    state.failure = {id, content_error::not_found, {}};
    state.waits_until = now;
  }
  if (!command.from && !state.asks_everyone) {
    state.asks_everyone = true;
    state.candidates.clear();
    for (const auto& entry : sessions_) state.candidates.push_back(entry.first);
  } else if (command.from && (state.parked || state.source != *command.from)) {
    std::erase(state.candidates, *command.from);
    state.candidates.push_front(*command.from);
  }
  if (is_new && (command.from ? !sessions_.contains(*command.from) : sessions_.empty())) {
    state.waits_until = now + options_->content_stall_timeout;
  }
  if (state.parked) try_next(id, now, out);
  advance_changed(now, out);
}

bool content_fetcher::cancel(const messages::content_id& id, messages::time_point now,
                             content_effects& out) {
  const auto cancelled = fetches_.extract(id);
  if (cancelled.empty()) return false;
  parked_until_.erase(id);
  if (const auto& state = cancelled.mapped(); !state.parked) {
    sources_.at(state.source).cancel(id, out);
    changed_.insert(state.source);
    advance_changed(now, out);
  }
  return true;
}

void content_fetcher::on_joined(session_id session, const messages::peer_id& peer,
                                messages::time_point now, content_effects& out) {
  sessions_.emplace(session, peer);
  for (auto& [id, state] : fetches_) {
    if (!state.asks_everyone && !state.awaited.contains(peer)) continue;
    std::erase_if(state.candidates, [this](session_id one) { return !sessions_.contains(one); });
    state.candidates.push_back(session);
    if (state.parked) try_next(id, now, out);  // it has a candidate, so it stays in `fetches_`
  }
  advance_changed(now, out);
}

void content_fetcher::on_left(session_id session, messages::time_point now, content_effects& out) {
  const auto left = sessions_.extract(session);
  auto source = sources_.extract(session);
  if (left.empty() || source.empty()) return;
  source_deadlines_.erase(session);
  content_effects unsent;
  source.mapped().fail_all(content_error::stalled,
                           "the peer that was sending the item left and did not return", unsent);
  for (auto& ended : source.mapped().take_ended()) {
    auto& state = fetches_.at(ended.download.id);
    state.awaited.insert(left.mapped());
    state.waits_until = now + options_->content_stall_timeout;
    // The peer may have reconnected before this session was found to be dead.
    for (const auto& [other, peer] : sessions_) {
      if (peer == left.mapped() && other > session) state.candidates.push_back(other);
    }
    on_ended(std::move(ended), now, out);
  }
  advance_changed(now, out);
}

void content_fetcher::receive(session_id session, const messages::peer_control& answer,
                              messages::time_point now, content_effects& out) {
  const auto source = sources_.find(session);
  if (source == sources_.end()) return;
  source->second.receive(answer, now, out);
  changed_.insert(session);
  advance_changed(now, out);
}

void content_fetcher::advance(messages::time_point now, content_effects& out) {
  while (const auto session = source_deadlines_.pop_due(now)) changed_.insert(*session);
  while (const auto id = parked_until_.pop_due(now)) try_next(*id, now, out);
  advance_changed(now, out);
}

std::optional<messages::time_point> content_fetcher::next_deadline() const {
  return messages::earlier(source_deadlines_.next(), parked_until_.next());
}

void content_fetcher::try_next(messages::content_id id, messages::time_point now,
                               content_effects& out) {
  auto& state = fetches_.at(id);
  parked_until_.erase(id);
  while (!state.candidates.empty()) {
    const auto session = state.candidates.front();
    state.candidates.pop_front();
    if (!sessions_.contains(session)) continue;
    const auto source = sources_.try_emplace(session, session, options_->content_stall_timeout,
                                             request_numbers_, now);
    source.first->second.add(std::move(*state.parked));
    state.parked.reset();
    state.source = session;
    // It waited for any session; only a peer that left in mid-transfer is worth waiting for longer.
    if (state.awaited.empty()) state.waits_until = now;
    changed_.insert(session);
    return;
  }
  if (now < state.waits_until) return parked_until_.set(id, state.waits_until);
  if (state.failure.detail.empty()) {
    state.failure = {id, content_error::stalled, "no peer to fetch the item from is connected"};
  }
  out.events.emplace_back(std::move(state.failure));
  fetches_.erase(id);
}

void content_fetcher::on_ended(ended_download ended, messages::time_point now,
                               content_effects& out) {
  const auto id = ended.download.id;
  if (auto* arrived = std::get_if<content_arrived>(&ended.outcome)) {
    out.events.emplace_back(std::move(*arrived));
    fetches_.erase(id);
    return;
  }
  auto& state = fetches_.at(id);
  auto& failure = std::get<content_failed>(ended.outcome);
  // That a peer lacks the item says less than any other failure.
  if (failure.error != content_error::not_found || state.failure.detail.empty()) {
    state.failure = std::move(failure);
  }
  state.parked = std::move(ended.download);
  try_next(id, now, out);
}

void content_fetcher::advance_changed(messages::time_point now, content_effects& out) {
  while (!changed_.empty()) {
    const auto session = changed_.extract(changed_.begin()).value();
    auto& source = sources_.at(session);
    source.advance(now, out);
    auto ended = source.take_ended();
    if (source.is_idle()) {
      sources_.erase(session);
      source_deadlines_.erase(session);
    } else {
      source_deadlines_.set(session, source.next_deadline());
    }
    for (auto& download : ended) on_ended(std::move(download), now, out);
  }
}

}  // namespace starling::actors

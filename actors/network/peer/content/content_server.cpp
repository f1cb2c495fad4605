#include "actors/network/peer/content/content_server.hpp"

#include <algorithm>

#include "actors/network/peer/content/content_assembly.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {

void content_server::on_request(session_id session, const messages::manifest_request& request,
                                messages::time_point now, content_effects& out) {
  const auto* item = cache_->find(request.id);
  if (item == nullptr) return on_miss(session, request, now, out);
  const std::size_t size = item->size();
  out.sends.emplace_back(session, messages::content_manifest{request.request, request.id, size,
                                                             cache_->digests(request.id)});
  renew_upload({session, request.id}, size, now);
}

void content_server::on_miss(session_id session, const messages::manifest_request& request,
                             messages::time_point now, content_effects& out) {
  if (!wanted_.contains(request.id)) {
    // Without the second limit, other peers could make this one hold any amount of memory.
    const auto pinned_max = std::max(options_->content_cache_max, options_->content_item_max);
    const bool busy = wanted_.size() >= wanted_items_max || pinned_bytes_ >= pinned_max.value;
    if (!options_->supplies_content || busy) {
      out.sends.emplace_back(session, messages::content_missing{request.request, request.id,
                                                                options_->supplies_content});
      return;
    }
    wanted_until_.set(request.id, now + options_->content_stall_timeout);
    out.events.emplace_back(content_wanted{request.id, session});
  }
  wanted_[request.id][session] = request.request;
}

void content_server::on_request(session_id session, const messages::content_chunk_request& request,
                                messages::time_point now, content_effects& out) {
  const auto* item = cache_->find(request.id);
  if (item == nullptr || request.index >= content_chunk_count(item->size())) {
    const bool evicted = item == nullptr;
    out.sends.emplace_back(session,
                           messages::content_missing{request.request, request.id, evicted});
    return;
  }
  out.sends.emplace_back(
      session, messages::content_chunk{request.request, content_chunk_of(*item, request.index)});
  renew_upload({session, request.id}, item->size(), now);
}

void content_server::on_finished(session_id session, const messages::content_id& id) {
  if (!uploads_.by_key().contains({session, id})) return;
  uploads_.erase({session, id});
  unpin(id);
}

void content_server::on_left(session_id session) {
  const auto& uploads = uploads_.by_key();
  auto upload = uploads.lower_bound({session, {}});
  while (upload != uploads.end() && upload->first.first == session) {
    const auto id = upload->first.second;
    ++upload;
    on_finished(session, id);
  }
  for (auto& entry : wanted_) entry.second.erase(session);
}

void content_server::on_cached(const messages::content_id& id, messages::time_point now,
                               content_effects& out) {
  const auto waiting = wanted_.extract(id);
  if (waiting.empty()) return;
  wanted_until_.erase(id);
  for (const auto& [session, request] : waiting.mapped()) {
    on_request(session, messages::manifest_request{request, id}, now, out);
  }
}

void content_server::on_declined(const messages::content_id& id, content_effects& out) {
  const auto waiting = wanted_.extract(id);
  if (waiting.empty()) return;
  wanted_until_.erase(id);
  for (const auto& [session, request] : waiting.mapped()) {
    out.sends.emplace_back(session, messages::content_missing{request, id, false});
  }
}

void content_server::advance(messages::time_point now) {
  while (const auto upload = uploads_.pop_due(now)) unpin(upload->second);
  while (const auto id = wanted_until_.pop_due(now)) wanted_.erase(*id);
}

std::optional<messages::time_point> content_server::next_deadline() const {
  return messages::earlier(uploads_.next(), wanted_until_.next());
}

void content_server::renew_upload(const upload_key& key, std::size_t size,
                                  messages::time_point now) {
  if (!uploads_.by_key().contains(key)) {
    auto& item = pinned_[key.second];
    if (item.uploads == 0) {
      cache_->pin(key.second);
      item.size = size;
      pinned_bytes_ += size;
    }
    ++item.uploads;
    make_room_for_upload(key.first);
  }
  uploads_.set(key, now + options_->content_stall_timeout);
}

void content_server::make_room_for_upload(session_id session) {
  const auto& uploads = uploads_.by_key();
  auto upload = uploads.lower_bound({session, {}});
  auto oldest = upload;
  std::size_t count = 0;
  for (; upload != uploads.end() && upload->first.first == session; ++upload) {
    if (upload->second < oldest->second) oldest = upload;
    ++count;
  }
  if (count < uploads_per_session_max) return;
  const auto id = oldest->first.second;
  on_finished(session, id);
}

void content_server::unpin(const messages::content_id& id) {
  auto& item = pinned_.at(id);
  --item.uploads;
  if (item.uploads > 0) return;
  pinned_bytes_ -= item.size;
  pinned_.erase(id);
  cache_->unpin(id);
}

}  // namespace starling::actors

#include "actors/network/peer/content/content_source.hpp"

#include <algorithm>
#include <chrono>

namespace starling::actors {

namespace {

/// The pause after a peer has answered that it cannot serve an item just now.
constexpr std::chrono::milliseconds busy_retry_interval{500};

}  // namespace

content_failed item_too_large(const messages::content_id& id, std::uint64_t size,
                              std::uint64_t limit) {
  return {id, content_error::too_large,
          "the item has " + std::to_string(size) + " bytes; the limit is " + std::to_string(limit)};
}

content_source::active_download* content_source::find(const messages::content_id& id) {
  const auto found = std::ranges::find_if(
      active_, [&id](const active_download& active) { return active.download.id == id; });
  return found == active_.end() ? nullptr : &*found;
}

void content_source::cancel(const messages::content_id& id, content_effects& out) {
  if (auto* active = find(id)) take(*active, out);
  std::erase_if(waiting_, [&id](const content_download& download) { return download.id == id; });
}

void content_source::receive(const messages::peer_control& answer, messages::time_point now,
                             content_effects& out) {
  if (const auto* manifest = std::get_if<messages::content_manifest>(&answer)) {
    on_manifest(*manifest, now, out);
  } else if (const auto* chunk = std::get_if<messages::content_chunk>(&answer)) {
    on_chunk(*chunk, now, out);
  } else if (const auto* missing = std::get_if<messages::content_missing>(&answer)) {
    on_missing(*missing, now, out);
  } else if (const auto* reply = std::get_if<messages::content_probe_reply>(&answer)) {
    on_lost(window_.on_probe_reply(reply->request));
  }
}

void content_source::on_manifest(const messages::content_manifest& manifest,
                                 messages::time_point now, content_effects& out) {
  auto* active = find(manifest.id);
  if (active == nullptr || active->at == stage::fetching_chunks) return;
  auto& download = active->download;
  if (!is_well_formed(manifest)) {
    return fail(*active, content_error::corrupt, "a peer sent a malformed manifest", out);
  }
  if (manifest.size > download.size_max) {
    auto failure = item_too_large(download.id, manifest.size, download.size_max);
    return fail(*active, failure.error, std::move(failure.detail), out);
  }
  // Only the first manifest is progress, or a peer could stall a download with manifests alone.
  if (!download.assembly) progress_at_ = now;
  if (!download.assembly || !download.assembly->matches(manifest)) {
    download.assembly.emplace(manifest);
  }
  window_.remove(manifest.id);
  active->at = stage::fetching_chunks;
  end_if_complete(*active, out);
}

void content_source::on_chunk(const messages::content_chunk& chunk, messages::time_point now,
                              content_effects& out) {
  const auto request = window_.on_chunk(chunk.request, now);
  if (!request) return;
  on_lost(window_.take_overtaken());
  auto& active = *find(request->id);
  if (!active.download.assembly->add(*request->chunk, chunk.bytes.bytes())) {
    return fail(active, content_error::corrupt,
                "a peer sent chunk " + std::to_string(*request->chunk) + " with the wrong digest",
                out);
  }
  progress_at_ = now;
  end_if_complete(active, out);
}

void content_source::on_missing(const messages::content_missing& missing, messages::time_point now,
                                content_effects& out) {
  auto* active = find(missing.id);
  if (active == nullptr || missing.request < active->first_request) return;
  if (!missing.temporary) {
    progress_at_ = now;
    return fail(*active, content_error::not_found, "no peer that was asked has the item", out);
  }
  if (!window_.is_open(missing.request)) return;
  window_.remove(missing.id);
  if (active->download.assembly) active->download.assembly->release_all();
  active->at = stage::needs_manifest;
  active->not_before = now + busy_retry_interval;
}

void content_source::on_lost(const std::vector<open_request>& requests) {
  for (const auto& request : requests) {
    auto& active = *find(request.id);
    if (request.chunk) {
      active.download.assembly->release(*request.chunk);
    } else {
      active.at = stage::needs_manifest;
    }
  }
}

void content_source::advance(messages::time_point now, content_effects& out) {
  if (now >= progress_at_ + stall_timeout_) {
    return fail_all(content_error::stalled, "the peer stopped sending the item", out);
  }
  while (!waiting_.empty() && active_.size() < downloads_per_session_max) {
    active_.push_back(
        {std::move(waiting_.front()), stage::needs_manifest, now, *request_numbers_ + 1});
    waiting_.pop_front();
  }
  for (auto& active : active_) {
    if (active.at != stage::needs_manifest || now < active.not_before) continue;
    const auto number = ++*request_numbers_;
    window_.add({number, active.download.id, std::nullopt, now});
    out.sends.emplace_back(session_, messages::manifest_request{number, active.download.id});
    active.at = stage::awaiting_manifest;
  }
  request_chunks(now, out);
  if (const auto due = window_.probe_deadline(); due && now >= *due) {
    window_.on_probe_sent(now);
    out.sends.emplace_back(session_, messages::content_probe{++*request_numbers_});
  }
}

void content_source::request_chunks(messages::time_point now, content_effects& out) {
  std::size_t skipped = 0;
  while (skipped < active_.size() && window_.has_room()) {
    turn_ = (turn_ + 1) % active_.size();
    auto& active = active_[turn_];
    std::optional<std::uint32_t> index;
    if (active.at == stage::fetching_chunks) index = active.download.assembly->request_next();
    skipped = index ? 0 : skipped + 1;
    if (!index) continue;
    const auto number = ++*request_numbers_;
    window_.add({number, active.download.id, index, now});
    out.sends.emplace_back(session_,
                           messages::content_chunk_request{number, active.download.id, *index});
  }
}

messages::time_point content_source::next_deadline() const {
  auto next = progress_at_ + stall_timeout_;
  if (const auto probe = window_.probe_deadline()) next = std::min(next, *probe);
  for (const auto& active : active_) {
    if (active.at == stage::needs_manifest) next = std::min(next, active.not_before);
  }
  return next;
}

void content_source::fail_all(content_error error, const std::string& detail,
                              content_effects& out) {
  while (!active_.empty()) fail(active_.front(), error, detail, out);
  for (auto& download : waiting_) {
    const content_failed failure{download.id, error, detail};
    ended_.push_back({std::move(download), failure});
  }
  waiting_.clear();
}

void content_source::end_if_complete(active_download& active, content_effects& out) {
  auto& assembly = active.download.assembly;
  if (!assembly->is_complete()) return;
  auto bytes = assembly->verified();
  assembly.reset();
  if (!bytes) {
    return fail(active, content_error::corrupt, "a peer sent an item with the wrong SHA-256", out);
  }
  content_arrived arrived{active.download.id, std::move(*bytes)};
  ended_.push_back({take(active, out), std::move(arrived)});
}

void content_source::fail(active_download& active, content_error error, std::string detail,
                          content_effects& out) {
  content_failed failure{active.download.id, error, std::move(detail)};
  ended_.push_back({take(active, out), std::move(failure)});
}

content_download content_source::take(active_download& active, content_effects& out) {
  auto download = std::move(active.download);
  active_.erase(active_.begin() + (&active - active_.data()));
  window_.remove(download.id);
  if (download.assembly) download.assembly->release_all();
  out.sends.emplace_back(session_, messages::content_finished{download.id});
  return download;
}

}  // namespace starling::actors

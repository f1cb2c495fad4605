#include "actors/network/peer/content/content_exchange.hpp"

#include <string>
#include <variant>
#include <vector>

#include "messages/types/timer_table.hpp"

namespace starling::actors {

content_effects content_exchange::apply(const put_content& command, messages::time_point now) {
  content_effects out;
  if (command.bytes.size() > options_->content_item_max.value) {
    fetcher_.cancel(command.id, now, out);
    out.events.emplace_back(
        item_too_large(command.id, command.bytes.size(), options_->content_item_max.value));
    server_.on_declined(command.id, out);
    return out;
  }
  store(command, now, out);
  if (fetcher_.cancel(command.id, now, out)) {
    out.events.emplace_back(content_arrived{command.id, command.bytes});
  }
  return out;
}

content_effects content_exchange::apply(const unpin_content& command,
                                        messages::time_point /*now*/) {
  content_effects out;
  if (!cache_.unpin(command.id)) {
    out.events.emplace_back(
        peer_warning{"the item " + messages::to_hex(command.id.bytes()) + " is not pinned"});
  }
  return out;
}

content_effects content_exchange::apply(const decline_content& command,
                                        messages::time_point /*now*/) {
  content_effects out;
  server_.on_declined(command.id, out);
  return out;
}

content_effects content_exchange::apply(const fetch_content& command, messages::time_point now) {
  content_effects out;
  const auto* cached = cache_.find(command.id);
  if (cached == nullptr) {
    fetcher_.fetch(command, now, out);
  } else if (command.size_max && cached->size() > command.size_max->value) {
    out.events.emplace_back(item_too_large(command.id, cached->size(), command.size_max->value));
  } else {
    out.events.emplace_back(content_arrived{command.id, *cached});
  }
  return out;
}

content_effects content_exchange::apply(const cancel_fetch& command, messages::time_point now) {
  content_effects out;
  fetcher_.cancel(command.id, now, out);
  return out;
}

content_effects content_exchange::on_joined(session_id session, const messages::peer_id& peer,
                                            messages::time_point now) {
  content_effects out;
  fetcher_.on_joined(session, peer, now, out);
  return out;
}

content_effects content_exchange::on_left(session_id session, messages::time_point now) {
  content_effects out;
  server_.on_left(session);
  fetcher_.on_left(session, now, out);
  return out;
}

content_effects content_exchange::receive(session_id session, const messages::peer_control& control,
                                          messages::time_point now) {
  content_effects out;
  if (const auto* manifest = std::get_if<messages::manifest_request>(&control)) {
    server_.on_request(session, *manifest, now, out);
  } else if (const auto* chunk = std::get_if<messages::content_chunk_request>(&control)) {
    server_.on_request(session, *chunk, now, out);
  } else if (const auto* probe = std::get_if<messages::content_probe>(&control)) {
    out.sends.emplace_back(session, messages::content_probe_reply{probe->request});
  } else if (const auto* finished = std::get_if<messages::content_finished>(&control)) {
    server_.on_finished(session, finished->id);
  } else {
    fetcher_.receive(session, control, now, out);
    for (const auto& event : std::vector(out.events)) {
      const auto* arrived = std::get_if<content_arrived>(&event);
      if (arrived != nullptr) store({arrived->id, arrived->bytes}, now, out);
    }
  }
  return out;
}

content_effects content_exchange::advance(messages::time_point now) {
  content_effects out;
  server_.advance(now);
  fetcher_.advance(now, out);
  return out;
}

std::optional<messages::time_point> content_exchange::next_deadline() const {
  return messages::earlier(server_.next_deadline(), fetcher_.next_deadline());
}

void content_exchange::store(const put_content& item, messages::time_point now,
                             content_effects& out) {
  cache_.insert_pinned(item.id, item.bytes);
  server_.on_cached(item.id, now, out);
  if (!item.pin) cache_.unpin(item.id);
}

}  // namespace starling::actors

#include "actors/network/peer/content/content_cache.hpp"

#include <utility>

#include "actors/network/peer/content/content_assembly.hpp"

namespace starling::actors {

void content_cache::insert_pinned(const messages::content_id& id, messages::shared_bytes bytes) {
  if (pin(id)) return;
  const bool can_fit = bytes.size() <= bytes_max_;
  bytes_ += bytes.size();
  entries_.emplace(id, entry{std::move(bytes), {}, 1, {}});
  if (can_fit) evict();
}

bool content_cache::pin(const messages::content_id& id) {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return false;
  if (found->second.pins == 0) evictable_.erase(found->second.position);
  ++found->second.pins;
  return true;
}

bool content_cache::unpin(const messages::content_id& id) {
  const auto found = entries_.find(id);
  if (found == entries_.end() || found->second.pins == 0) return false;
  entry& item = found->second;
  --item.pins;
  if (item.pins > 0) return true;
  // An item that can never fit goes first, so that it does not push out all the others.
  const auto place = item.bytes.size() > bytes_max_ ? evictable_.begin() : evictable_.end();
  item.position = evictable_.insert(place, id);
  evict();
  return true;
}

const messages::shared_bytes* content_cache::find(const messages::content_id& id) {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return nullptr;
  entry& item = found->second;
  if (item.pins == 0) evictable_.splice(evictable_.end(), evictable_, item.position);
  return &item.bytes;
}

const messages::shared_bytes& content_cache::digests(const messages::content_id& id) {
  entry& item = entries_.at(id);
  if (item.digests.empty()) item.digests = chunk_digests_of(item.bytes);
  return item.digests;
}

void content_cache::evict() {
  while (!evictable_.empty() && (bytes_ > bytes_max_ || entries_.size() > cached_items_max)) {
    const auto oldest = entries_.find(evictable_.front());
    bytes_ -= oldest->second.bytes.size();
    entries_.erase(oldest);
    evictable_.pop_front();
  }
}

}  // namespace starling::actors

#include "actors/network/host/bulk/chunk_store.hpp"

#include <utility>

namespace starling::actors {

void chunk_store::put(const messages::chunk_name& name, messages::shared_bytes bytes) {
  if (bytes.size() > bytes_max_ || find(name) != nullptr) return;
  bytes_ += bytes.size();
  entries_.push_back({name, std::move(bytes)});
  places_.emplace(name, std::prev(entries_.end()));
  while (bytes_ > bytes_max_) {
    bytes_ -= entries_.front().bytes.size();
    places_.erase(entries_.front().name);
    entries_.pop_front();
  }
}

const messages::shared_bytes* chunk_store::find(const messages::chunk_name& name) {
  const auto at = places_.find(name);
  if (at == places_.end()) return nullptr;
  entries_.splice(entries_.end(), entries_, at->second);
  return &at->second->bytes;
}

messages::shared_bytes chunk_store::peek(const messages::chunk_name& name) const {
  const auto at = places_.find(name);
  return at == places_.end() ? messages::shared_bytes() : at->second->bytes;
}

void chunk_store::erase(const messages::chunk_name& name) {
  const auto at = places_.find(name);
  if (at == places_.end()) return;
  bytes_ -= at->second->bytes.size();
  entries_.erase(at->second);
  places_.erase(at);
}

}  // namespace starling::actors

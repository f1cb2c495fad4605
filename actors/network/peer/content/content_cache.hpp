#pragma once

#include <cstddef>
#include <list>
#include <map>

#include "messages/protocols/peer_messages.hpp"
#include "messages/types/shared_bytes.hpp"
#include "messages/types/strong.hpp"

namespace starling::actors {

/// Tiny items would otherwise escape the byte limit.
inline constexpr std::size_t cached_items_max = 65'536;

/// Items by id. Above its limits it evicts the least recently used items that are not pinned.
class content_cache {
 public:
  explicit content_cache(messages::byte_count bytes_max) : bytes_max_(bytes_max.value) {}

  /// Adds the item unless it is there, and pins it once: `unpin` makes it evictable.
  void insert_pinned(const messages::content_id& id, messages::shared_bytes bytes);
  /// Pins are counted. Both return false, and change nothing, if there is nothing to pin or unpin.
  bool pin(const messages::content_id& id);
  bool unpin(const messages::content_id& id);

  /// Counts as a use. Null if the item is not cached; valid until the next `unpin` or insertion.
  const messages::shared_bytes* find(const messages::content_id& id);
  /// The chunk digests of an item that is cached. They are computed at the first call.
  const messages::shared_bytes& digests(const messages::content_id& id);

  [[nodiscard]] messages::byte_count bytes() const { return {bytes_}; }
  [[nodiscard]] std::size_t items() const { return entries_.size(); }

 private:
  struct entry {
    messages::shared_bytes bytes;
    messages::shared_bytes digests;
    std::size_t pins = 0;
    std::list<messages::content_id>::iterator position;  ///< In `evictable_`, while `pins` is 0.
  };

  void evict();

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::map<messages::content_id, entry> entries_;
  std::list<messages::content_id> evictable_;  ///< The least recently used comes first.
};

}  // namespace starling::actors

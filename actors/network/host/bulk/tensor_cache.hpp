#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <vector>

#include "actors/network/host/bulk/cache_limits.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// The tensors that arrived last from one host. They share their storage with the nodes that were
/// given them, and their chunks are views.
class tensor_cache {
 public:
  struct entry {
    std::vector<messages::chunk_name> names;
    messages::tensor whole;
    messages::shared_bytes packed{};  ///< What the names stand for, if it came compressed.
    bool exact = true;                ///< False if a chunk had another length than its place.
  };

  explicit tensor_cache(cache_limits limits) : limits_(limits) {}

  /// Takes effect with the next tensor.
  void limit(cache_limits limits) { limits_ = limits; }
  /// Evicts what adding a tensor of `bytes` would evict, so that its storage can be reused.
  void make_room(std::size_t bytes);
  void add(entry arrived);
  /// The tensor that an outline describes, which then counts as the latest.
  [[nodiscard]] std::optional<messages::tensor> find(const messages::outline& what);
  /// Empty if no tensor has this chunk. Cost: linear in the number of chunks.
  [[nodiscard]] messages::shared_bytes chunk(const messages::chunk_name& name) const;
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  cache_limits limits_;
  std::size_t bytes_ = 0;
  std::deque<entry> entries_;  // the least recently used first
};

}  // namespace starling::actors

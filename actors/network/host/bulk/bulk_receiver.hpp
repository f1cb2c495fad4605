#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "actors/network/host/bulk/bulk_refusal.hpp"
#include "actors/network/host/bulk/chunk_store.hpp"
#include "actors/network/host/bulk/incoming_tensor.hpp"
#include "actors/network/host/bulk/tensor_cache.hpp"
#include "actors/network/host/bulk/unpacker.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// Puts the large tensors of one other host together. Each chunk is hashed once, and the tensors
/// that result know their hashes.
///
/// Memory: one announced tensor, the cache, and at most `outlines_max` outlines. Chunks that were
/// not announced, at most `bytes_max`, are kept until their outline comes.
class bulk_receiver {
 public:
  static constexpr std::size_t outlines_max = 64;

  struct outcome {
    std::vector<messages::letter> letters{};  ///< Complete now.
    messages::chunk_request missing{};        ///< To be asked for, where there are any.
    std::optional<bulk_refusal> refused{};    ///< base_missing: the sender is to be told.
  };

  /// `bytes_max`: of one tensor, and of the cache until `limit_cache` is called.
  explicit bulk_receiver(std::size_t bytes_max)
      : bytes_max_(bytes_max), loose_(bytes_max), cache_({bytes_max}), unpacker_(bytes_max) {}

  /// Changes the limit, from the next chunk or outline on.
  void resize(std::size_t bytes_max) {
    bytes_max_ = bytes_max;
    loose_.resize(bytes_max);
    unpacker_.resize(bytes_max);
  }
  void limit_cache(cache_limits limits) { cache_.limit(limits); }
  outcome expect(messages::tensor_announcement next);
  outcome take(messages::chunk piece);
  outcome take(messages::outline what);
  /// Asks again for what outlines wait for: after a connection was lost.
  [[nodiscard]] messages::chunk_request missing() const;
  /// Bytes of the cached tensors and of the chunks that wait for an outline.
  [[nodiscard]] std::size_t bytes_held() const { return cache_.bytes() + loose_.bytes(); }

 private:
  [[nodiscard]] std::optional<bulk_refusal> refuse(bool wide, std::uint64_t elements,
                                                   std::uint64_t packed, std::size_t chunks) const;
  /// Empty if the chunk is not here.
  [[nodiscard]] messages::shared_bytes find(const messages::chunk_name& name) const;
  [[nodiscard]] std::vector<messages::chunk_name> missing_of(const messages::outline& what) const;
  void keep_loose(std::span<const messages::chunk_name> names);
  void release_loose(std::span<const messages::chunk_name> names);
  void complete_waiting(outcome& out);
  void complete(messages::outline what, outcome& out);
  messages::result<tensor_cache::entry, bulk_refusal> assemble(const messages::outline& what);
  messages::result<tensor_cache::entry, bulk_refusal> unpack(const messages::outline& what);
  [[nodiscard]] tensor_cache::entry put_together(const messages::outline& what);
  [[nodiscard]] bool copy_chunks(const messages::outline& what, std::span<std::byte> rest) const;

  std::size_t bytes_max_;
  std::unique_ptr<incoming_tensor> incoming_;  // null: none is announced
  chunk_store loose_;
  tensor_cache cache_;
  std::deque<messages::outline> waiting_;  // the oldest first
  unpacker unpacker_;
};

}  // namespace starling::actors

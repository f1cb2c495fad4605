#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include <sodium/crypto_hash_sha256.h>

#include "messages/protocols/peer_messages.hpp"
#include "messages/types/shared_bytes.hpp"

namespace starling::actors {

/// How many chunks an item of `size` bytes has; an empty item has none.
std::uint64_t content_chunk_count(std::uint64_t size);
/// The chunk at `index`, which must exist. Nothing is copied.
messages::shared_bytes content_chunk_of(const messages::shared_bytes& item, std::size_t index);
/// The digests of all chunks, one after the other.
messages::shared_bytes chunk_digests_of(const messages::shared_bytes& item);
/// Whether the manifest has one digest for each chunk.
[[nodiscard]] bool is_well_formed(const messages::content_manifest& manifest);

/// An item while its chunks arrive, in any order.
///
/// Each chunk is checked against the manifest. The manifest itself is only known to be right when
/// the whole item has the SHA-256 that was asked for; that hash is computed as the chunks come.
class content_assembly {
 public:
  /// The manifest must be well formed, and its size checked against the limit.
  explicit content_assembly(const messages::content_manifest& manifest);

  /// Whether another manifest describes the same bytes, so that the chunks so far can be kept.
  [[nodiscard]] bool matches(const messages::content_manifest& manifest) const;

  /// The first chunk that is neither present nor requested. It counts as requested from now on.
  std::optional<std::uint32_t> request_next();
  /// The request for this chunk, or every request, will not be answered.
  void release(std::uint32_t index);
  void release_all();

  /// Stores a chunk that was requested. False if it does not match the manifest.
  [[nodiscard]] bool add(std::uint32_t index, std::span<const std::byte> bytes);
  [[nodiscard]] bool is_complete() const { return hashed_ == chunks_.size(); }
  /// The complete item; none if its SHA-256 is not the manifest's id.
  [[nodiscard]] std::optional<messages::shared_bytes> verified() const;

 private:
  enum class chunk_state : std::uint8_t { missing, requested, present };

  messages::content_id id_;
  messages::shared_bytes digests_;
  messages::shared_bytes item_;
  std::vector<chunk_state> chunks_;
  std::size_t first_missing_ = 0;  ///< No chunk before it is missing.
  std::size_t hashed_ = 0;         ///< Chunks that have gone into `hash_`.
  crypto_hash_sha256_state hash_{};
};

}  // namespace starling::actors

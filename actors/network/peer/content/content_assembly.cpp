#include "actors/network/peer/content/content_assembly.hpp"

#include <algorithm>

#include "actors/network/peer/interface/peer_limits.hpp"
#include "messages/types/blake3.hpp"

namespace starling::actors {

std::uint64_t content_chunk_count(std::uint64_t size) {
  return size / content_chunk_size + (size % content_chunk_size == 0 ? 0 : 1);
}

messages::shared_bytes content_chunk_of(const messages::shared_bytes& item, std::size_t index) {
  const std::size_t first = index * content_chunk_size;
  return item.part(first, std::min(content_chunk_size, item.size() - first));
}

messages::shared_bytes chunk_digests_of(const messages::shared_bytes& item) {
  std::vector<std::byte> digests;
  for (std::size_t index = 0; index < content_chunk_count(item.size()); ++index) {
    const auto digest = messages::blake3(content_chunk_of(item, index).bytes());
    digests.insert(digests.end(), digest.begin(), digest.end());
  }
  return messages::shared_bytes(digests);
}

bool is_well_formed(const messages::content_manifest& manifest) {
  return manifest.digests.size() ==
         content_chunk_count(manifest.size) * messages::chunk_digest::size;
}

content_assembly::content_assembly(const messages::content_manifest& manifest)
    : id_(manifest.id),
      digests_(manifest.digests),
      item_(messages::shared_bytes::uninitialised(manifest.size)),
      chunks_(content_chunk_count(manifest.size), chunk_state::missing) {
  crypto_hash_sha256_init(&hash_);
}

bool content_assembly::matches(const messages::content_manifest& manifest) const {
  return manifest.size == item_.size() && manifest.digests == digests_;
}

std::optional<std::uint32_t> content_assembly::request_next() {
  while (first_missing_ < chunks_.size() && chunks_[first_missing_] != chunk_state::missing) {
    ++first_missing_;
  }
  if (first_missing_ == chunks_.size()) return std::nullopt;
  chunks_[first_missing_] = chunk_state::requested;
  return static_cast<std::uint32_t>(first_missing_);
}

void content_assembly::release(std::uint32_t index) {
  if (chunks_.at(index) != chunk_state::requested) return;
  chunks_[index] = chunk_state::missing;
  first_missing_ = std::min<std::size_t>(first_missing_, index);
}

void content_assembly::release_all() {
  std::ranges::replace(chunks_, chunk_state::requested, chunk_state::missing);
  first_missing_ = hashed_;
}

bool content_assembly::add(std::uint32_t index, std::span<const std::byte> bytes) {
  constexpr std::size_t digest_size = messages::chunk_digest::size;
  const auto expected = digests_.bytes().subspan(index * digest_size, digest_size);
  if (bytes.size() != content_chunk_of(item_, index).size() ||
      !std::ranges::equal(messages::blake3(bytes), expected)) {
    return false;
  }
  std::ranges::copy(bytes, item_.mutate().subspan(index * content_chunk_size).begin());
  chunks_[index] = chunk_state::present;
  for (; hashed_ < chunks_.size() && chunks_[hashed_] == chunk_state::present; ++hashed_) {
    const auto chunk = content_chunk_of(item_, hashed_);
    crypto_hash_sha256_update(&hash_, messages::sodium_bytes(chunk.bytes()), chunk.size());
  }
  return true;
}

std::optional<messages::shared_bytes> content_assembly::verified() const {
  auto state = hash_;
  messages::content_id actual;
  crypto_hash_sha256_final(&state, messages::sodium_output(actual.value));
  if (actual != id_) return std::nullopt;
  return item_;
}

}  // namespace starling::actors

#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// Tensors of fewer bytes stay in their letter.
inline constexpr std::size_t bulk_min = std::size_t{64} << 10U;
/// The same where they are compressed: shorter ones are outweighed by what goes around them.
inline constexpr std::size_t packed_min = 1024;

/// The one that a letter carries; null: it carries none.
messages::tensor* tensor_of(messages::content& what);

constexpr messages::precision precision_of(bool wide) {
  return wide ? messages::precision::float64 : messages::precision::float32;
}
/// Bytes of one element.
constexpr std::size_t width_of(bool wide) {
  return wide ? sizeof(double) : sizeof(float);
}
/// A view of all its bytes.
messages::shared_bytes view_of(const messages::tensor& whole);
/// As `tensor::mutate`, for either precision.
std::span<std::byte> writable_bytes(messages::tensor& whole);

/// How many chunks so many bytes make.
constexpr std::size_t chunks_of(std::size_t bytes) {
  return (bytes + messages::chunk_max - 1) / messages::chunk_max;
}
/// Chunk `i` of these bytes.
std::span<const std::byte> chunk_of(std::span<const std::byte> bytes, std::size_t i);
messages::shared_bytes chunk_of(const messages::shared_bytes& bytes, std::size_t i);

messages::chunk_name name_of(std::span<const std::byte> chunk);
/// Of all chunks. Cost: one pass of BLAKE3.
std::vector<messages::chunk_name> names_of(std::span<const std::byte> bytes);
/// The same of a tensor. Cost: none for chunks that were hashed before.
std::vector<messages::chunk_name> chunk_names(const messages::tensor& whole);
/// Records the names of a tensor's chunks, which the caller has verified.
void assume_names(const messages::tensor& whole, std::span<const messages::chunk_name> names);

}  // namespace starling::actors

#pragma once

#include <chrono>
#include <cstddef>

// The fixed limits of the peer protocol. Those that a user can set are in `peer_options`.

namespace starling::actors {

/// Bytes of an application's message, and of a publication's payload.
inline constexpr std::size_t peer_message_max = std::size_t{1} << 20U;
/// Bytes of a frame: a message or a manifest, and its envelope.
inline constexpr std::size_t peer_frame_max = peer_message_max + 1024;
/// Bytes of a frame from a peer that is not yet admitted.
inline constexpr std::size_t handshake_frame_max = 2048;
/// Bytes of the name of a network, a role or a topic.
inline constexpr std::size_t peer_name_max = 64;
/// Bytes of the explanation in a goodbye; a longer one is cut.
inline constexpr std::size_t close_detail_max = 512;
/// The range of each timeout in `peer_options`.
inline constexpr std::chrono::milliseconds peer_timeout_min{100};
inline constexpr std::chrono::milliseconds peer_timeout_max = std::chrono::hours(24);
/// Peers that are banned at one time.
inline constexpr std::size_t peer_bans_max = 100'000;

/// Bytes of each chunk of an item but the last.
inline constexpr std::size_t content_chunk_size = std::size_t{32} << 10U;
/// The largest `peer_options::content_item_max`: the manifest of such an item fills a frame.
inline constexpr std::size_t content_item_ceiling = std::size_t{1} << 30U;
/// Items that one peer fetches or waits for at one time.
inline constexpr std::size_t content_fetches_max = 4096;

/// How far a publication's time may be from the receiver's clock.
inline constexpr std::chrono::seconds publication_age_max{600};
/// Processes whose publications are remembered, so that none is delivered twice.
inline constexpr std::size_t publication_authors_max = 16'384;

}  // namespace starling::actors

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "actors/network/peer/content/content_cache.hpp"
#include "actors/network/peer/interface/peer_effects.hpp"
#include "actors/network/peer/interface/peer_options.hpp"
#include "messages/timing/deadline_index.hpp"

namespace starling::actors {

/// Items that one session keeps pinned by fetching them.
inline constexpr std::size_t uploads_per_session_max = 8;
/// Items that the application has been asked for and has not yet supplied or declined.
inline constexpr std::size_t wanted_items_max = 32;

/// Answers other peers' requests from the cache, and asks the application on a miss.
///
/// An item is pinned from a session's first request until that session finishes, leaves, or asks
/// for nothing during `content_stall_timeout`. `options` and `cache` must outlive the server.
class content_server {
 public:
  content_server(const peer_options& options, content_cache& cache)
      : options_(&options), cache_(&cache) {}

  void on_request(session_id session, const messages::manifest_request& request,
                  messages::time_point now, content_effects& out);
  void on_request(session_id session, const messages::content_chunk_request& request,
                  messages::time_point now, content_effects& out);
  void on_finished(session_id session, const messages::content_id& id);
  void on_left(session_id session);

  /// The item is in the cache now: answers those who wait for it.
  void on_cached(const messages::content_id& id, messages::time_point now, content_effects& out);
  void on_declined(const messages::content_id& id, content_effects& out);

  void advance(messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

 private:
  using upload_key = std::pair<session_id, messages::content_id>;
  struct pinned_item {
    std::size_t size = 0;
    std::size_t uploads = 0;
  };

  void on_miss(session_id session, const messages::manifest_request& request,
               messages::time_point now, content_effects& out);
  void renew_upload(const upload_key& key, std::size_t size, messages::time_point now);
  void make_room_for_upload(session_id session);
  void unpin(const messages::content_id& id);

  const peer_options* options_;
  content_cache* cache_;
  messages::deadline_index<upload_key> uploads_;
  std::map<messages::content_id, pinned_item> pinned_;
  std::size_t pinned_bytes_ = 0;
  /// For each wanted item, the sessions that wait and their latest request numbers.
  std::map<messages::content_id, std::map<session_id, std::uint64_t>> wanted_;
  messages::deadline_index<messages::content_id> wanted_until_;
};

}  // namespace starling::actors

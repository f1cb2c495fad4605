#pragma once

#include <optional>

#include "actors/network/peer/content/content_cache.hpp"
#include "actors/network/peer/content/content_fetcher.hpp"
#include "actors/network/peer/content/content_server.hpp"

namespace starling::actors {

/// All of a peer's content: its cache, what it serves and what it fetches. A fetched item is cached
/// and served to others. `options` must outlive the exchange.
class content_exchange {
 public:
  explicit content_exchange(const peer_options& options)
      : options_(&options),
        cache_(options.content_cache_max),
        server_(options, cache_),
        fetcher_(options) {}

  [[nodiscard]] content_effects apply(const put_content& command, messages::time_point now);
  [[nodiscard]] content_effects apply(const unpin_content& command, messages::time_point now);
  [[nodiscard]] content_effects apply(const decline_content& command, messages::time_point now);
  [[nodiscard]] content_effects apply(const fetch_content& command, messages::time_point now);
  [[nodiscard]] content_effects apply(const cancel_fetch& command, messages::time_point now);

  [[nodiscard]] content_effects on_joined(session_id session, const messages::peer_id& peer,
                                          messages::time_point now);
  [[nodiscard]] content_effects on_left(session_id session, messages::time_point now);
  /// Takes a request or an answer from a joined session.
  [[nodiscard]] content_effects receive(session_id session, const messages::peer_control& control,
                                        messages::time_point now);

  [[nodiscard]] content_effects advance(messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  [[nodiscard]] const content_cache& cache() const { return cache_; }

 private:
  void store(const put_content& item, messages::time_point now, content_effects& out);

  const peer_options* options_;
  content_cache cache_;
  content_server server_;
  content_fetcher fetcher_;
};

}  // namespace starling::actors

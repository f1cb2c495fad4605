#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/network/peer/content/content_assembly.hpp"
#include "actors/network/peer/content/request_window.hpp"
#include "actors/network/peer/interface/peer_effects.hpp"

namespace starling::actors {

/// Items that are fetched from one session at the same time. The others wait their turn.
inline constexpr std::size_t downloads_per_session_max = 4;

/// An item to fetch, with the chunks that have arrived so far from any session.
struct content_download {
  messages::content_id id;
  std::uint64_t size_max = 0;
  std::optional<content_assembly> assembly{};
};

/// A download that a source has ended: with the item, or with the reason why not.
struct ended_download {
  content_download download;
  std::variant<content_arrived, content_failed> outcome;
};

content_failed item_too_large(const messages::content_id& id, std::uint64_t size,
                              std::uint64_t limit);

/// The downloads from one session. They share one window, so small ones pass large ones.
class content_source {
 public:
  /// `request_numbers` counts the requests of all sources and must outlive this one, so that a late
  /// answer to an earlier source of the same session matches no request.
  content_source(session_id session, messages::duration stall_timeout,
                 std::uint64_t& request_numbers, messages::time_point now)
      : session_(session),
        stall_timeout_(stall_timeout),
        request_numbers_(&request_numbers),
        progress_at_(now) {}

  void add(content_download download) { waiting_.push_back(std::move(download)); }
  void cancel(const messages::content_id& id, content_effects& out);
  /// Takes a manifest, a chunk, a `content_missing` or a probe reply.
  void receive(const messages::peer_control& answer, messages::time_point now,
               content_effects& out);
  /// Sends the requests that are due and fit the window. Call it after each of the above.
  void advance(messages::time_point now, content_effects& out);
  [[nodiscard]] messages::time_point next_deadline() const;

  /// Ends all downloads; they keep their chunks.
  void fail_all(content_error error, const std::string& detail, content_effects& out);
  std::vector<ended_download> take_ended() { return std::exchange(ended_, {}); }
  [[nodiscard]] bool is_idle() const { return active_.empty() && waiting_.empty(); }

 private:
  enum class stage : std::uint8_t { needs_manifest, awaiting_manifest, fetching_chunks };
  struct active_download {
    content_download download;
    stage at = stage::needs_manifest;
    messages::time_point not_before;  ///< Of the next request for the manifest.
    std::uint64_t first_request = 0;  ///< Answers with lower numbers are to an earlier fetch.
  };

  active_download* find(const messages::content_id& id);
  void on_manifest(const messages::content_manifest& manifest, messages::time_point now,
                   content_effects& out);
  void on_chunk(const messages::content_chunk& chunk, messages::time_point now,
                content_effects& out);
  void on_missing(const messages::content_missing& missing, messages::time_point now,
                  content_effects& out);
  void on_lost(const std::vector<open_request>& requests);
  void request_chunks(messages::time_point now, content_effects& out);
  void end_if_complete(active_download& active, content_effects& out);
  void fail(active_download& active, content_error error, std::string detail, content_effects& out);
  /// Removes the download from `active_`, and releases the item at the other side.
  content_download take(active_download& active, content_effects& out);

  session_id session_;
  messages::duration stall_timeout_;
  std::uint64_t* request_numbers_;
  messages::time_point progress_at_;
  request_window window_;
  std::vector<active_download> active_;
  std::size_t turn_ = 0;  ///< Which of `active_` requests the next chunk.
  std::deque<content_download> waiting_;
  std::vector<ended_download> ended_;
};

}  // namespace starling::actors

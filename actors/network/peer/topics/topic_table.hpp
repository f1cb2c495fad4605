#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "actors/network/host/bans/ban_text.hpp"
#include "actors/network/peer/interface/peer_options.hpp"
#include "messages/security/replay_window.hpp"

namespace starling::actors {

enum class publication_verdict : std::uint8_t {
  fresh,          ///< Valid and new: deliver and forward it.
  duplicate,      ///< Seen before, or published by this process.
  malformed,      ///< It has an invalid topic, too long a payload, or is for another network.
  bad_signature,  ///< Honest peers verify before they forward, so the neighbour is to blame.
  banned_author,
  out_of_time,       ///< Its time is more than `publication_age_max` from this peer's clock.
  too_many_authors,  ///< `publication_authors_max` is reached.
};

/// Signs this peer's publications, and checks those of others so that each is accepted once.
///
/// An author is remembered until its newest publication is too old to be accepted again.
/// `options` must outlive the table.
class topic_table {
 public:
  topic_table(const peer_options& options, std::uint64_t incarnation)
      : options_(&options), incarnation_(incarnation) {}

  void subscribe(std::string topic) { subscriptions_.insert(std::move(topic)); }
  void unsubscribe(const std::string& topic) { subscriptions_.erase(topic); }
  [[nodiscard]] bool is_subscribed(const std::string& topic) const {
    return subscriptions_.contains(topic);
  }

  messages::peer_publication publish(std::string topic, messages::shared_bytes payload,
                                     std::int64_t now_seconds);
  /// Only a fresh publication changes the table.
  publication_verdict accept(const messages::peer_publication& publication,
                             const banned_peers& bans, std::int64_t now_seconds);

 private:
  /// An author's key and incarnation.
  using stream_key = std::pair<messages::verification_key, std::uint64_t>;
  struct stream {
    messages::replay_window seen;
    std::int64_t newest_seconds = 0;
  };

  void forget_old_streams(std::int64_t now_seconds);

  const peer_options* options_;
  std::uint64_t incarnation_;
  std::uint64_t sequence_ = 0;
  std::set<std::string> subscriptions_;
  std::map<stream_key, stream> streams_;
  std::int64_t swept_seconds_ = 0;
};

}  // namespace starling::actors

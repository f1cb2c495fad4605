#include "actors/network/peer/topics/topic_table.hpp"

#include <algorithm>
#include <string_view>

#include "messages/security/signed_statement.hpp"

namespace starling::actors {

namespace {

constexpr std::string_view publication_tag = "starling/peer publication/1";

}  // namespace

messages::peer_publication topic_table::publish(std::string topic, messages::shared_bytes payload,
                                                std::int64_t now_seconds) {
  messages::peer_publication publication{.author = options_->identity->signing().public_key(),
                                         .incarnation = incarnation_,
                                         .sequence = ++sequence_,
                                         .time_seconds = now_seconds,
                                         .network = options_->network,
                                         .topic = std::move(topic),
                                         .payload = std::move(payload),
                                         .signature = {}};
  messages::sign(publication_tag, publication, *options_->identity);
  return publication;
}

publication_verdict topic_table::accept(const messages::peer_publication& publication,
                                        const banned_peers& bans, std::int64_t now_seconds) {
  if (publication.network != options_->network || !is_peer_name(publication.topic) ||
      publication.payload.size() > peer_message_max || publication.sequence == 0) {
    return publication_verdict::malformed;
  }
  const stream_key key{publication.author, publication.incarnation};
  const auto known = streams_.find(key);
  const bool is_new_stream = known == streams_.end();
  if (key == stream_key{options_->identity->signing().public_key(), incarnation_} ||
      (!is_new_stream && !known->second.seen.fresh(publication.sequence))) {
    return publication_verdict::duplicate;
  }
  if (!messages::is_signed(publication_tag, publication, publication.author)) {
    return publication_verdict::bad_signature;
  }
  if (bans.contains(messages::peer_id_of(publication.author))) {
    return publication_verdict::banned_author;
  }
  if (publication.time_seconds < now_seconds - publication_age_max.count() ||
      publication.time_seconds > now_seconds + publication_age_max.count()) {
    return publication_verdict::out_of_time;
  }
  if (is_new_stream && streams_.size() >= publication_authors_max) {
    forget_old_streams(now_seconds);
    if (streams_.size() >= publication_authors_max) return publication_verdict::too_many_authors;
  }
  auto& entry = streams_[key];
  static_cast<void>(entry.seen.accept(publication.sequence));
  entry.newest_seconds = std::max(entry.newest_seconds, publication.time_seconds);
  return publication_verdict::fresh;
}

void topic_table::forget_old_streams(std::int64_t now_seconds) {
  if (std::exchange(swept_seconds_, now_seconds) == now_seconds) return;
  std::erase_if(streams_, [now_seconds](const auto& entry) {
    return entry.second.newest_seconds < now_seconds - publication_age_max.count();
  });
}

}  // namespace starling::actors

#include "actors/network/host/postings/posting_board.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "messages/security/signed_statement.hpp"

namespace starling::actors {

using messages::posting;

namespace {

std::string posting_tag(const std::string& swarm) {
  return "starling/posting/1/" + swarm;
}

/// What is signed: it may still be passed on any number of times.
posting as_signed(posting what) {
  what.hops = 0;
  return what;
}

}  // namespace

posting posting_board::publish(std::size_t host, std::string topic,
                               std::vector<std::uint8_t> content, const messages::identity& by,
                               messages::wall_time now) {
  posting out;
  out.host = static_cast<std::uint32_t>(host);
  const auto& own = heard_[host].last;
  const auto after = own.empty() ? 0 : *own.rbegin() + 1;
  out.number = std::max(after, static_cast<std::uint64_t>(now.time_since_epoch().count()));
  out.topic = std::move(topic);
  out.content = std::move(content);
  out.key = std::bit_cast<decltype(out.key)>(by.signing().public_key());
  messages::sign(posting_tag(terms_.swarm), out, by);
  out.hops = hops_max;
  remember(host, out.number);
  return out;
}

std::optional<posting_refusal> posting_board::hear(const posting& said) {
  if (said.host >= terms_.peers.size()) return posting_refusal::unknown_host;
  if (said.topic.size() > messages::posting_topic_max ||
      said.content.size() > messages::posting_max || said.hops > hops_max) {
    return posting_refusal::too_long;
  }
  const auto& known = heard_[said.host];
  if (said.number <= known.forgotten || known.last.contains(said.number)) {
    return posting_refusal::repeated;
  }
  const auto& peer = terms_.peers[said.host];
  if (peer.size() != 64) return posting_refusal::unknown_host;
  const auto key = std::bit_cast<messages::verification_key>(said.key);
  if (messages::to_hex(messages::peer_id_of(key).value) != peer) return posting_refusal::wrong_key;
  if (!messages::is_signed(posting_tag(terms_.swarm), as_signed(said), key)) {
    return posting_refusal::wrong_signature;
  }
  remember(said.host, said.number);
  return std::nullopt;
}

void posting_board::remember(std::size_t host, std::uint64_t number) {
  auto& [last, forgotten] = heard_[host];
  last.insert(number);
  while (last.size() > remembered_max) {
    forgotten = *last.begin();
    last.erase(last.begin());
  }
}

}  // namespace starling::actors

#include "actors/network/host/wire/notice_board.hpp"

#include <algorithm>
#include <bit>
#include <optional>
#include <utility>

#include "actors/core/plan/quorum.hpp"
#include "messages/security/octets.hpp"
#include "messages/security/signed_statement.hpp"

namespace starling::actors {

using messages::notice;
using messages::notices;

namespace {

std::string tag_of(const std::string& swarm) {
  return "starling/notice/1/" + swarm;
}

}  // namespace

notice_board::notice_board(notice_terms terms) : terms_(std::move(terms)) {}

notice notice_board::sign(const std::string& swarm, std::size_t host,
                          std::vector<std::uint8_t> content, const messages::identity& by,
                          std::int64_t time) {
  notice out;
  out.host = static_cast<std::uint32_t>(host);
  out.time = time;
  out.key = std::bit_cast<decltype(out.key)>(by.signing().public_key());
  out.content = std::move(content);
  messages::sign(tag_of(swarm), out, by);
  return out;
}

bool notice_board::refuses(const notice& one, outcome& out) const {
  const auto why = [&]() -> std::optional<notice_refusal> {
    if (one.host >= terms_.speaks.size() || !terms_.speaks[one.host]) {
      return notice_refusal::unknown_host;
    }
    if (one.content.size() > messages::notice_max) return notice_refusal::too_long;
    const auto key = std::bit_cast<messages::verification_key>(one.key);
    if (messages::to_hex(messages::peer_id_of(key).value) != terms_.peers[one.host]) {
      return notice_refusal::wrong_key;
    }
    if (!messages::is_signed(tag_of(terms_.swarm), one, key)) {
      return notice_refusal::wrong_signature;
    }
    return std::nullopt;
  }();
  if (why) out.refused.push_back(*why);
  return why.has_value();
}

notice_board::outcome notice_board::hear(notices said) {
  outcome out;
  if (known_.settled) return out;
  for (const auto& terms : terms_.earlier) {
    const auto is_listed = [&](const notice& one) {
      const auto key = std::bit_cast<messages::verification_key>(one.key);
      return one.host < terms.peers.size() &&
             messages::to_hex(messages::peer_id_of(key).value) == terms.peers[one.host];
    };
    if (!said.settled || !std::ranges::all_of(said.all, is_listed)) continue;
    if (notice_board then(terms); then.hear(said).changed) {
      known_ = then.all();
      return {.changed = true};
    }
  }
  // Known to the letter: it need not be checked again.
  const auto known = [this](const notice& one) {
    return std::ranges::any_of(known_.all, [&](const notice& k) {
      return k.host == one.host && k.signature == one.signature && k.content == one.content;
    });
  };
  std::erase_if(said.all, [&](const notice& one) { return !known(one) && refuses(one, out); });
  notice_board whole(said.settled ? terms_ : notice_terms{});
  whole.rejected_ = rejected_;
  for (auto& one : said.all) {
    auto& all = said.settled ? whole.known_.all : known_.all;
    const auto place = std::ranges::lower_bound(all, one.host, {}, &notice::host);
    if (place == all.end() || place->host != one.host) {
      all.insert(place, std::move(one));
    } else if (place->time < one.time) {
      *place = std::move(one);
    } else {
      continue;
    }
    out.changed = true;
  }
  if (said.settled) {
    out.changed = whole.has_quorum();
    if (out.changed) known_ = {true, std::move(whole.known_.all)};
  }
  return out;
}

std::vector<std::size_t> notice_board::missing() const {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < terms_.speaks.size(); ++i) {
    const bool there = std::ranges::find(known_.all, i, &notice::host) != known_.all.end();
    if (terms_.speaks[i] && !there) out.push_back(i);
  }
  return out;
}

bool notice_board::has_quorum() const {
  std::set<std::size_t> all;
  for (std::size_t i = 0; i < terms_.speaks.size(); ++i) all.insert(i);
  return has_quorum_with(all);
}

bool notice_board::has_quorum_with(const std::set<std::size_t>& connected) const {
  if (missing().empty()) return true;
  if (terms_.nodes.empty() || known_.all.size() < std::max<std::size_t>(1, terms_.sites_min))
    return false;
  const auto hosts = terms_.nodes.size();
  member_set there(hosts);
  for (const auto& one : known_.all) there[one.host] = true;
  if (!terms_.majority_of.empty()) {
    for (const auto host : connected) there[host] = there[host] || !terms_.speaks[host];
    return weighted_quorum{.weights = {terms_.majority_of.begin(), terms_.majority_of.end()}}
        .is_met(there);
  }
  weighted_quorum speakers{.weights = terms_.nodes, .share = terms_.quorum};
  member_set rejected(hosts);
  for (std::size_t i = 0; i < hosts; ++i) {
    if (!terms_.speaks[i]) speakers.weights[i] = 0;
    rejected[i] = rejected_.contains(i);
  }
  return speakers.is_met_without(there, rejected);
}

}  // namespace starling::actors

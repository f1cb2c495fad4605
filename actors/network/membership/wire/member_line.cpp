#include "actors/network/membership/wire/member_line.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <utility>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "transports/datagram/datagram_format.hpp"

namespace starling::actors {

using messages::member_id;
using messages::peer_id;
using messages::wall_time;
using transports::member_datagram;

namespace {

constexpr messages::message_kind membership_kind{2};
constexpr auto member_fresh_for = std::chrono::seconds(60);

template <class To, class From>
To copied(const From& from) {
  static_assert(sizeof(To) == sizeof(From));
  return std::bit_cast<To>(from);
}

template <class T>
std::vector<std::byte> packed(const T& what) {
  std::vector<std::byte> bytes(messages::encoded_size(what));
  static_cast<void>(messages::encode(what, std::span<std::byte>(bytes)));
  return bytes;
}

messages::registration registered_for_members(const own_identity& self) {
  const auto& r = self.registration;
  auto capabilities = r.capabilities;
  if (capabilities.size() == messages::capabilities_max) capabilities.pop_back();  // for the salt
  return messages::make_registration(self.keys,
                                     {r.roles, capabilities, r.joined, r.swarm + "/members"});
}

messages::registry_options registry_of(const messages::registration& own, std::size_t peers) {
  messages::registry_options o;
  o.swarm = own.swarm;
  o.peers_max = o.listed_max = std::max<std::size_t>(1, peers);
  return o;
}

messages::endpoint_options endpoint_of(std::size_t peers) {
  messages::endpoint_options o;
  o.frame_max = messages::membership_bytes_max + messages::envelope_overhead_max;
  o.peers_max = std::max<std::size_t>(1, peers);
  return o;
}

/// Nobody who has not heard this member's searches can know it.
std::uint64_t search_token(const own_identity& self) {
  const auto statement =
      "starling/token/1 " + std::to_string(self.registration.joined.time_since_epoch().count());
  const auto made = self.keys.signing().sign(std::as_bytes(std::span(statement)));
  return transports::decode_number(made.bytes());
}

messages::failure<member_refusal> refuse(member_refusal why) {
  return {why};
}

}  // namespace

member_id member_of(const peer_id& id) {
  return copied<member_id>(id);
}

peer_id peer_of(const member_id& id) {
  return copied<peer_id>(id);
}

messages::rumour_signature member_line::keyed_seal::sign(
    std::span<const std::byte> statement) const {
  return copied<messages::rumour_signature>(self_.signing().sign(statement));
}

bool member_line::keyed_seal::verify(const member_id& who, std::span<const std::byte> statement,
                                     const messages::rumour_signature& signature) const {
  if (peer_of(who) == self_.id()) {
    return messages::verify(self_.signing().public_key(), statement,
                            copied<messages::signature>(signature));
  }
  const auto* known = registry_.find(peer_of(who));
  return known != nullptr && !registry_.banned(known->id) &&
         messages::verify(known->verification, statement, copied<messages::signature>(signature));
}

member_line::member_line(std::shared_ptr<const own_identity> self, std::span<const peer_id> roster,
                         std::string listens_at)
    : self_(std::move(self)),
      own_(registered_for_members(*self_)),
      listens_at_(std::move(listens_at)),
      registry_(registry_of(own_, roster.size())),
      endpoint_(self_->keys, own_, registry_, endpoint_of(roster.size())),
      seal_(self_->keys, registry_),
      search_{0, search_token(*self_)} {
  for (const auto& id : roster) {
    if (id == self_->keys.id()) continue;
    registry_.allow(id);
    roster_.push_back(id);
  }
  std::sort(roster_.begin(), roster_.end());
  introduced_at_.assign(roster_.size(), own_.joined.time_since_epoch().count() - 1);
}

std::vector<std::byte> member_line::introduction(bool answer_wanted, wall_time now) const {
  return introduction(answer_wanted, now, std::nullopt);
}

std::vector<std::byte> member_line::search(wall_time now) const {
  return introduction(true, now, search_);
}

std::vector<std::byte> member_line::introduction(
    bool answer_wanted, wall_time now,
    const std::optional<transports::member_search>& search) const {
  const auto who = messages::encode(own_);
  const auto* first = reinterpret_cast<const std::uint8_t*>(who.data());
  return transports::encode(
      {{first, first + who.size()}, listens_at_, now.time_since_epoch().count(), answer_wanted, {}},
      self_->keys, search);
}

bool member_line::knows(const member_id& who) const {
  return registry_.find(peer_of(who)) != nullptr;
}

std::vector<std::byte> member_line::sealed(const member_id& to,
                                           const messages::membership_message& what,
                                           wall_time now) {
  payload_ = packed(what);
  std::vector<std::byte> datagram(1 + payload_.size() + messages::envelope_overhead_max);
  datagram[0] = std::byte(member_datagram::envelope);
  const auto frame = endpoint_.seal(peer_of(to), {.kind = membership_kind, .payload = payload_},
                                    now, std::span(datagram).subspan(1));
  datagram.resize(frame ? 1 + frame->size() : 0);
  return datagram;
}

messages::result<member_line::heard, member_refusal> member_line::open(
    std::span<std::byte> datagram, wall_time now) {
  if (is_a(member_datagram::introduction, datagram)) return meet(datagram, now);
  if (is_a(member_datagram::seen, datagram)) return told(datagram);
  if (!is_a(member_datagram::envelope, datagram)) {
    return refuse(datagram_refusal::unknown_datagram);
  }
  const auto opened = endpoint_.open({datagram.subspan(1)}, now);
  if (!opened) return refuse(opened.error());
  if (opened->header().time < own_.joined) return refuse(messages::envelope_refusal::out_of_time);
  messages::codec_limits limits;
  limits.bytes_max = messages::membership_bytes_max;
  auto what = messages::decode<messages::membership_message>(opened->payload(), limits);
  if (!what) return refuse(what.error());
  return heard(heard_message{member_of(opened->header().sender), *std::move(what)});
}

/// State changes last: whoever replays or forges an introduction changes nothing.
messages::result<member_line::heard, member_refusal> member_line::meet(
    std::span<const std::byte> datagram, wall_time now) {
  const auto heard_of = transports::decode_introduction(datagram);
  if (!heard_of) return refuse(datagram_refusal::bad_introduction);
  const auto& [said, who, search] = *heard_of;
  if (said.time <= 0) return refuse(datagram_refusal::old_introduction);
  const auto age = now.time_since_epoch().count() - said.time;
  const auto limit = std::chrono::microseconds(member_fresh_for).count();
  if (age > limit || age < -limit) return refuse(datagram_refusal::old_introduction);
  const auto place = std::lower_bound(roster_.begin(), roster_.end(), who.id);
  if (place == roster_.end() || *place != who.id) {
    return refuse(datagram_refusal::not_of_the_swarm);  // before a signature is looked at
  }
  if (!is_signed(*heard_of)) return refuse(datagram_refusal::bad_introduction);
  // Sent again from another address, it would lead the others there.
  auto& last = introduced_at_[static_cast<std::size_t>(place - roster_.begin())];
  if (said.time <= last) return refuse(datagram_refusal::old_introduction);
  const auto admitted = registry_.admit(who);
  if (!admitted) return refuse(datagram_refusal::not_of_the_swarm);
  last = said.time;
  endpoint_.introduce_again(who.id);
  return heard(heard_introduction{member_of(who.id), said.listens_at, said.answer_wanted,
                                  *admitted != messages::admission::unchanged});
}

messages::result<member_line::heard, member_refusal> member_line::told(
    std::span<const std::byte> datagram) {
  auto said = transports::decode_members_seen(datagram);
  if (!said || said->token != search_.token) return refuse(datagram_refusal::not_asked_for);
  const bool ask_again = said->cookie != search_.cookie;
  search_.cookie = said->cookie;
  return heard(heard_members{std::move(said->at), ask_again});
}

}  // namespace starling::actors

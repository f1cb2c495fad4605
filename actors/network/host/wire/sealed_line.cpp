#include "actors/network/host/wire/sealed_line.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstring>

#include "actors/network/host/bans/rejection.hpp"
#include "actors/network/host/wire/file_marks.hpp"
#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/security/signed_statement.hpp"

namespace starling::actors {

using messages::dispatch;
using messages::message_kind;

namespace {

constexpr std::string_view greeting_tag = "starling/greeting/1";
constexpr std::chrono::microseconds fresh_for = std::chrono::seconds(60);
constexpr std::size_t remembered_greetings_max = 64;
/// What a connection may have under way takes half of it at 64 kbit/s.
constexpr auto under_way_max = std::chrono::minutes(40);
constexpr std::uint16_t status_kind = 1;
constexpr std::uint16_t chunk_kind = 3;
constexpr std::uint16_t chunk_request_kind = 4;
constexpr std::uint16_t notices_kind = 5;
constexpr std::uint16_t posting_kind = 6;
constexpr std::uint16_t errand_kind = 7;
constexpr std::uint16_t call_kind = 8;
constexpr std::uint16_t announcement_kind = 9;
constexpr std::uint16_t forwarded_kind = 10;
constexpr std::uint16_t letter_kinds = 16;   // plus the index of the content
constexpr std::uint16_t outline_kinds = 64;  // the same, of a letter whose tensor goes beside it
/// The alternatives of `messages::content` from this index on are all signed.
constexpr std::size_t all_signed_from = 11;

/// Proposals, what is made of them, votes, and all kinds from `all_signed_from` on.
std::vector<message_kind> signed_kinds() {
  using namespace messages;
  static_assert(letter_kinds + std::variant_size_v<content> <= outline_kinds);
  std::vector<std::size_t> indices;
  for (const content& what : {content(model_update{}), content(start_round{}),
                              content(model_snapshot{}), content(hand_over{}), content(candidacy{}),
                              content(messages::vote{}), content(commit{}), content(pledge{})}) {
    indices.push_back(what.index());
  }
  for (auto i = all_signed_from; i < std::variant_size_v<content>; ++i) indices.push_back(i);
  std::vector<message_kind> kinds;
  for (const auto index : indices) {
    for (const auto first : {letter_kinds, outline_kinds}) {
      kinds.push_back(message_kind{static_cast<std::uint16_t>(first + index)});
    }
  }
  return kinds;
}

const std::vector<message_kind>& always_signed() {
  static const auto kinds = signed_kinds();
  return kinds;
}

message_kind kind_of(const dispatch& what) {
  const auto of = [](std::uint16_t first, const messages::content& content) {
    return message_kind{static_cast<std::uint16_t>(first + content.index())};
  };
  if (const auto* l = std::get_if<messages::letter>(&what)) return of(letter_kinds, l->what);
  if (const auto* o = std::get_if<messages::outline>(&what)) return of(outline_kinds, o->what.what);
  if (std::holds_alternative<messages::chunk>(what)) return message_kind{chunk_kind};
  if (std::holds_alternative<messages::chunk_request>(what))
    return message_kind{chunk_request_kind};
  if (std::holds_alternative<messages::notices>(what)) return message_kind{notices_kind};
  if (std::holds_alternative<messages::posting>(what)) return message_kind{posting_kind};
  if (std::holds_alternative<messages::errand>(what)) return message_kind{errand_kind};
  if (std::holds_alternative<messages::call_frame>(what)) return message_kind{call_kind};
  if (std::holds_alternative<messages::tensor_announcement>(what)) {
    return message_kind{announcement_kind};
  }
  if (std::holds_alternative<messages::forwarded_list>(what)) return message_kind{forwarded_kind};
  return message_kind{status_kind};
}

/// Of the always signed.
bool is_update(message_kind kind) {
  const auto update = messages::content(messages::model_update{}).index();
  return kind.value == letter_kinds + update || kind.value == outline_kinds + update;
}

bool is_shard_list(message_kind kind) {
  return kind.value == letter_kinds + messages::content(messages::shard_list{}).index();
}

/// When a frame counts as opened: an envelope may be a minute old, and a slow link carries it for
/// longer. Here nothing older can come again: its keys are those of this connection, on which each
/// number is taken once.
messages::wall_time opened_at(std::span<const std::byte> frame, messages::wall_time now) {
  const auto read = messages::read_frame(frame);
  if (read.refused || read.header.session == messages::session_tag{}) return now;
  const bool late = read.header.time < now && now - read.header.time < under_way_max;
  return late ? read.header.time : now;
}

messages::registry_options options(const own_identity& self, const line_terms& terms) {
  messages::registry_options o;
  o.swarm = self.registration.swarm;
  o.peers_max = o.listed_max = 1;
  o.attest = terms.attest;
  return o;
}

messages::endpoint_options options(std::size_t frame_max) {
  messages::endpoint_options o;
  o.always_signed = always_signed();
  o.frame_max = frame_max;
  o.peers_max = 1;
  return o;
}

}  // namespace

sealed_line::sealed_line(std::shared_ptr<const own_identity> self, line_terms terms)
    : self_(std::move(self)),
      terms_(std::move(terms)),
      registry_(options(*self_, terms_)),
      endpoint_(self_->keys, self_->registration, registry_, options(terms_.frame_max)) {
  if (const auto id = messages::octets_from_hex<messages::peer_id>(terms_.peer)) {
    other_ = *id;
    registry_.allow(other_);
  }
}

messages::greeting sealed_line::greeting(std::string host, const messages::agreement_pair& own,
                                         messages::wall_time now) const {
  const auto bytes = messages::encode(self_->registration);
  const auto* first = reinterpret_cast<const std::uint8_t*>(bytes.data());
  messages::greeting out{std::move(host), {first, first + bytes.size()}, {}, {}, 0, {}};
  out.session.value = own.public_key().value;
  out.to.value = other_.value;
  out.time = now.time_since_epoch().count();
  sign(greeting_tag, out, self_->keys);
  return out;
}

messages::greeting sealed_line::clock_notice(std::string host, const messages::agreement_pair& own,
                                             messages::wall_time now) const {
  auto out = greeting(std::move(host), own, now);
  out.to = {};
  sign(greeting_tag, out, self_->keys);
  return out;
}

bool sealed_line::meet(const messages::greeting& said, const messages::agreement_pair& own,
                       messages::wall_time now, connection_failure* why, bool is_connected) {
  using failure = connection_failure;
  const auto fail = [why](failure::kind kind, const std::string& text) {
    if (why != nullptr) *why = {kind, "is rejected: " + text};
    return false;
  };
  const auto who = messages::decode_registration(std::as_bytes(std::span(said.registration)));
  if (!who || who->id != other_ || !is_signed(greeting_tag, said, who->verification))
    return fail(failure::key, "its key is not the one in hosts.list");
  if (who->roles != terms_.roles) return fail(failure::settings, "its role in hosts.list differs");
  const double ahead =
      (static_cast<double>(said.time) - static_cast<double>(now.time_since_epoch().count())) / 1e6;
  if (std::abs(ahead) > std::chrono::duration<double>(fresh_for).count()) {
    return fail(failure::clock, "its clock is " + std::to_string(std::llround(std::abs(ahead))) +
                                    (ahead > 0 ? " s ahead of" : " s behind") +
                                    " this host's (accepted: 60 s)");
  }
  // Whoever has captured a greeting shall not end the connection that it began, nor another's.
  const auto oldest = is_connected ? *greeted_at_.rbegin() : *greeted_at_.begin();
  if (said.time < oldest || greeted_at_.contains(said.time))
    return fail(failure::clock, "its clock has gone back, or its handshake is replayed");
  if (said.to.value != self_->registration.id.value)
    return fail(failure::key, "it expects this host to have another key");
  if (who->swarm != self_->registration.swarm)
    return fail(failure::settings, "its swarm.name differs");
  const messages::agreement_key theirs{said.session.value};
  if (!messages::usable(theirs) || !registry_.admit(*who) ||
      endpoint_.upgrade(other_, own, theirs, now))
    return fail(failure::key, "its registration or session key is invalid");
  greeted_at_.insert(said.time);
  if (greeted_at_.size() > remembered_greetings_max) greeted_at_.erase(greeted_at_.begin());
  return true;
}

std::string sealed_line::differing_sections() const {
  const auto* known = registry_.find(other_);
  if (known == nullptr) return {};
  return actors::differing_sections(self_->registration.capabilities, known->capabilities);
}

bool sealed_line::other_has(std::string_view capability) const {
  const auto* known = registry_.find(other_);
  return known != nullptr && std::ranges::count(known->capabilities, capability) > 0;
}

messages::wall_time sealed_line::greeted_at() const {
  return messages::wall_time(std::chrono::microseconds(*greeted_at_.rbegin()));
}

messages::result<messages::shared_bytes, messages::envelope_refusal> sealed_line::seal(
    const dispatch& what, messages::wall_time now) {
  payload_.resize(messages::encoded_size(what));
  const auto payload = messages::encode(what, std::span<std::byte>(payload_));
  if (!payload) return messages::failure{messages::envelope_refusal::no_room};
  auto frame =
      messages::shared_bytes::uninitialised(payload->size() + messages::envelope_overhead_max);
  messages::outgoing out{.kind = kind_of(what), .payload = *payload};
  for (const auto kind : always_signed()) out.always_signed |= kind == out.kind;
  // A rejection may overtake the connection's first envelope, which vouches for unsigned ones.
  const auto* posted = std::get_if<messages::posting>(&what);
  out.always_signed |= posted != nullptr && rejection_in(*posted);
  const auto sealed = endpoint_.seal(other_, out, now, frame.mutate());
  if (!sealed) return messages::failure{sealed.error()};
  return frame.part(0, sealed->size());
}

messages::result<dispatch, frame_refusal> sealed_line::open(messages::shared_bytes frame,
                                                            messages::wall_time now,
                                                            signed_update* proof,
                                                            signed_update* list_proof) {
  const auto at = opened_at(frame.bytes(), now);
  const auto opened = endpoint_.open({frame.mutate()}, at);
  if (!opened) return messages::failure{frame_refusal(opened.error())};
  heard_at_ = opened->header().time;
  messages::codec_limits limits;
  limits.bytes_max = terms_.frame_max;
  auto what = messages::decode<dispatch>(opened->payload(), limits);
  if (!what) return messages::failure{frame_refusal(what.error())};
  if (proof != nullptr && is_update(opened->header().kind)) *proof = proof_of(*opened);
  if (list_proof != nullptr && is_shard_list(opened->header().kind)) {
    *list_proof = proof_of(*opened);
  }
  return std::move(*what);
}

signed_update sealed_line::proof_of(const messages::fresh_envelope& opened) const {
  const auto copied = [](std::span<const std::byte> from) {
    const auto* first = reinterpret_cast<const std::uint8_t*>(from.data());
    return std::vector<std::uint8_t>(first, first + from.size());
  };
  const auto said = opened.proof();
  const auto& key = registry_.find(other_)->verification;
  signed_update out;
  out.key.value = key.value;
  out.header = copied(said->header);
  out.signature.value = said->by.value;
  out.payload = copied(opened.payload());
  return out;
}

}  // namespace starling::actors

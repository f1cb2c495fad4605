#include "aggregation/secure/secure_messages.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::aggregation {

namespace {

constexpr std::uint32_t secure_version = 1;

struct secure_control {
  std::uint32_t version = secure_version;
  secure_digest session;
  secure_body body;

  static constexpr auto name = "secure_control";
  static constexpr auto fields(auto& self) {
    return std::tie(self.version, self.session, self.body);
  }
};

std::optional<secure_control> read_control(const secure_packet& packet, std::size_t size) {
  const messages::codec_limits limits{.bytes_max = control_bytes_max(size), .elements_max = size};
  auto control = messages::decode<secure_control>(packet.control.bytes(), limits);
  if (!control || control->version != secure_version) return std::nullopt;
  return std::move(*control);
}

/// Checks that every list is strictly ascending and names only members of the bucket.
struct list_check {
  std::size_t size = 0;

  static member_index index_of(member_index member) { return member; }
  static member_index index_of(const auto& entry) { return entry.member; }

  template <class Entry>
  [[nodiscard]] bool ascends(const std::vector<Entry>& list) const {
    std::size_t next = 0;
    for (const auto& entry : list) {
      if (index_of(entry) < next) return false;
      next = std::size_t{index_of(entry)} + 1;
    }
    return next <= size;
  }

  bool operator()(const signed_keys& body) const { return body.member < size; }
  bool operator()(const key_list& body) const { return ascends(body.keys); }
  bool operator()(const share_upload& body) const { return ascends(body.shares); }
  bool operator()(const share_delivery& body) const { return ascends(body.shares); }
  bool operator()(const masked_input& /*body*/) const { return true; }
  bool operator()(const survivor_list& body) const { return ascends(body.survivors); }
  bool operator()(const confirmation& body) const { return body.member < size; }
  bool operator()(const confirmation_list& body) const { return ascends(body.confirmations); }
  bool operator()(const revealed_shares& body) const {
    return ascends(body.masked_against) && ascends(body.survivors) &&
           body.shares.size() == body.masked_against.size();
  }
};

messages::content_hash labelled_hash(std::string_view label) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(label)));
  return hash;
}

void add_keys(messages::content_hash& hash, const signed_keys& keys) {
  hash.add(keys.member);
  hash.add(keys.channel_key.bytes());
  hash.add(keys.mask_key.bytes());
  hash.add(keys.seed_hash.bytes());
}

/// The label stays readable, so that the signature cannot pass for one of another protocol.
std::vector<std::byte> statement_from(std::string_view label, const messages::content_hash& hash) {
  const auto digest = hash.digest();
  std::vector<std::byte> bytes(label.size() + digest.size());
  const auto next = std::ranges::copy(std::as_bytes(std::span(label)), bytes.begin()).out;
  std::ranges::copy(digest, next);
  return bytes;
}

}  // namespace

messages::shared_bytes encode_control(const secure_digest& session, secure_body body) {
  const secure_control control{secure_version, session, std::move(body)};
  auto bytes = messages::shared_bytes::uninitialised(messages::encoded_size(control));
  static_cast<void>(messages::encode(control, bytes.mutate()));
  return bytes;
}

messages::result<secure_body, secure_rejection> decode_packet(const secure_packet& packet,
                                                              const secure_session& session,
                                                              const secure_digest& digest) {
  auto control = read_control(packet, session.terms.size);
  if (!control) return messages::failure{secure_rejection::malformed};
  if (control->session != digest) return messages::failure{secure_rejection::wrong_session};
  const bool has_words = std::holds_alternative<masked_input>(control->body);
  if (packet.words.size() != (has_words ? session.dimension * sizeof(std::uint32_t) : 0) ||
      !std::visit(list_check{session.terms.size}, control->body)) {
    return messages::failure{secure_rejection::malformed};
  }
  return std::move(control->body);
}

std::optional<secure_body> inspect_packet(const secure_packet& packet) {
  auto control = read_control(packet, bucket_size_max);
  if (!control) return std::nullopt;
  return std::move(control->body);
}

bool is_authentic(const signed_keys& keys, const secure_session& session,
                  const secure_digest& digest) {
  return keys.member < session.members.size() &&
         messages::peer_id_of(keys.signer) == session.members[keys.member] &&
         messages::verify(keys.signer, key_statement(digest, keys), keys.signature);
}

secure_digest digest_of(std::span<const signed_keys> masked_against) {
  auto hash = labelled_hash("starling secure sum 1 masked against");
  for (const auto& keys : masked_against) add_keys(hash, keys);
  return {hash.digest()};
}

std::vector<std::byte> key_statement(const secure_digest& session, const signed_keys& keys) {
  messages::content_hash hash;
  hash.add(session.bytes());
  add_keys(hash, keys);
  return statement_from("starling secure sum 1 keys", hash);
}

std::vector<std::byte> survivor_statement(const secure_digest& session,
                                          const secure_digest& masked_against,
                                          std::span<const member_index> survivors) {
  messages::content_hash hash;
  hash.add(session.bytes());
  hash.add(masked_against.bytes());
  for (const member_index survivor : survivors) hash.add(survivor);
  return statement_from("starling secure sum 1 survivors", hash);
}

}  // namespace starling::aggregation

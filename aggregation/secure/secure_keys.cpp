#include "aggregation/secure/secure_keys.hpp"

#include <algorithm>
#include <string>

#include "messages/security/aead.hpp"

namespace starling::aggregation {

namespace {

constexpr auto share_suite = messages::aead_suite::xchacha20_poly1305;
static_assert(encrypted_shares::size == share_pair::size + messages::aead_tag_size);

std::string pair_label(std::string_view label, member_index first, member_index second) {
  std::string text(label);
  for (const member_index member : {first, second}) text.append(" ").append(std::to_string(member));
  return text;
}

/// Each direction has a key of its own and one message, so the nonce can be zero.
messages::aead_key direction_key(const messages::key_material& channel, member_index from,
                                 member_index to) {
  const auto label = pair_label("shares", from, to);
  const auto key = messages::hkdf_expand(channel, std::as_bytes(std::span(label)));
  return messages::aead_key(key.bytes());
}

}  // namespace

messages::key_material derive_key(const secure_digest& session, std::span<const std::byte> secret,
                                  std::string_view label) {
  return messages::hkdf_expand(messages::hkdf_extract(session.bytes(), secret),
                               std::as_bytes(std::span(label)));
}

messages::agreement_pair mask_pair_of(const secure_digest& session, const shamir_scalar& secret) {
  const auto key = derive_key(session, secret.bytes(), "mask key");
  return messages::agreement_pair(messages::agreement_seed(key.bytes()));
}

messages::key_material self_mask_key(const secure_digest& session, const shamir_scalar& seed) {
  return derive_key(session, seed.bytes(), "self mask");
}

secure_digest seed_hash_of(const secure_digest& session, const shamir_scalar& seed) {
  const auto key = derive_key(session, seed.bytes(), "seed hash");
  secure_digest hash;
  std::ranges::copy(key.bytes(), hash.value.begin());
  return hash;
}

std::optional<messages::key_material> pairwise_mask_key(const secure_digest& session,
                                                        const messages::agreement_pair& own,
                                                        member_index self,
                                                        const signed_keys& other) {
  const auto agreed = own.agree(other.mask_key);
  if (!agreed) return std::nullopt;
  const auto [low, high] = std::minmax(self, other.member);
  return derive_key(session, agreed->bytes(), pair_label("pairwise mask", low, high));
}

std::optional<messages::key_material> channel_secret(const secure_digest& session,
                                                     const messages::agreement_pair& own,
                                                     const signed_keys& other) {
  const auto agreed = own.agree(other.channel_key);
  if (!agreed) return std::nullopt;
  return derive_key(session, agreed->bytes(), "channel");
}

encrypted_shares encrypt_shares(const messages::key_material& channel, member_index from,
                                member_index to, const share_pair& shares) {
  encrypted_shares out;
  std::ranges::copy(shares.bytes(), out.value.begin());
  if (!messages::seal_in_place(share_suite, direction_key(channel, from, to), {}, {}, out.value)) {
    return {};
  }
  return out;
}

std::optional<share_pair> decrypt_shares(const messages::key_material& channel, member_index from,
                                         member_index to, const encrypted_shares& shares) {
  messages::secret<struct opened_shares_tag, encrypted_shares::size> body(shares.bytes());
  const auto key = direction_key(channel, from, to);
  if (!messages::open_in_place(share_suite, key, {}, {}, body.mutate())) return std::nullopt;
  return share_pair(body.bytes().first<share_pair::size>());
}

}  // namespace starling::aggregation

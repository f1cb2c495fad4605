#pragma once

#include <optional>
#include <string_view>

#include "aggregation/secure/secure_messages.hpp"
#include "aggregation/secure/shamir.hpp"
#include "messages/security/hkdf.hpp"

// How every key of a secure sum is derived. Each takes the session's digest as HKDF's salt.

namespace starling::aggregation {

/// The key for the purpose `label` that `secret` has in this session.
[[nodiscard]] messages::key_material derive_key(const secure_digest& session,
                                                std::span<const std::byte> secret,
                                                std::string_view label);

/// The X25519 pair for a member's pairwise masks, from the secret that it shares.
[[nodiscard]] messages::agreement_pair mask_pair_of(const secure_digest& session,
                                                    const shamir_scalar& secret);

/// The key of a member's self mask, from the seed that it shares.
[[nodiscard]] messages::key_material self_mask_key(const secure_digest& session,
                                                   const shamir_scalar& seed);

/// The public commitment to a self-mask seed.
[[nodiscard]] secure_digest seed_hash_of(const secure_digest& session, const shamir_scalar& seed);

/// The key of the mask between two members, the same for both; none for a key of small order.
[[nodiscard]] std::optional<messages::key_material> pairwise_mask_key(
    const secure_digest& session, const messages::agreement_pair& own, member_index self,
    const signed_keys& other);

/// The secret that protects the shares between two members; none for a key of small order.
[[nodiscard]] std::optional<messages::key_material> channel_secret(
    const secure_digest& session, const messages::agreement_pair& own, const signed_keys& other);

/// Encrypts the one pair of shares that `from` ever sends to `to` over this channel.
[[nodiscard]] encrypted_shares encrypt_shares(const messages::key_material& channel,
                                              member_index from, member_index to,
                                              const share_pair& shares);

/// None unless `from` encrypted them for `to` over this channel.
[[nodiscard]] std::optional<share_pair> decrypt_shares(const messages::key_material& channel,
                                                       member_index from, member_index to,
                                                       const encrypted_shares& shares);

}  // namespace starling::aggregation

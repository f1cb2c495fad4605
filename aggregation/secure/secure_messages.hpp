#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <tuple>
#include <variant>
#include <vector>

#include "aggregation/secure/secure_session.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/result.hpp"

// What `secure_packet::control` holds. Every list of members is strictly ascending.

namespace starling::aggregation {

/// One Shamir share: a scalar modulo the order of the Ed25519 group, little endian.
using share_bytes = messages::octets<struct share_bytes_tag, 32>;
/// Two shares, encrypted for one member, and the authentication tag.
using encrypted_shares = messages::octets<struct encrypted_shares_tag, 80>;
/// A member's share of another's mask key, then its share of that member's self-mask seed.
using share_pair = messages::secret<struct share_pair_tag, 64>;

/// Step 1, from a member: its fresh public keys.
struct signed_keys {
  member_index member = 0;
  messages::verification_key signer;    ///< Its hash is the member's id in the session.
  messages::agreement_key channel_key;  ///< For the encryption of shares.
  messages::agreement_key mask_key;     ///< For the pairwise masks.
  secure_digest seed_hash;              ///< Commits to the self-mask seed.
  messages::signature signature;

  static constexpr auto name = "signed_keys";
  static constexpr auto fields(auto& self) {
    return std::tie(self.member, self.signer, self.channel_key, self.mask_key, self.seed_hash,
                    self.signature);
  }
  bool operator==(const signed_keys&) const = default;
};

/// From a leader: the keys that have arrived.
struct key_list {
  std::vector<signed_keys> keys;

  static constexpr auto name = "key_list";
  static constexpr auto fields(auto& self) { return std::tie(self.keys); }
};

struct addressed_shares {
  member_index member = 0;  ///< The recipient in an upload, the sender in a delivery.
  encrypted_shares shares;

  static constexpr auto name = "addressed_shares";
  static constexpr auto fields(auto& self) { return std::tie(self.member, self.shares); }
};

/// Step 2, from a member: shares for each other member of the key list.
struct share_upload {
  std::vector<addressed_shares> shares;

  static constexpr auto name = "share_upload";
  static constexpr auto fields(auto& self) { return std::tie(self.shares); }
};

/// From a leader: the shares for one member. It masks against their senders.
struct share_delivery {
  std::vector<addressed_shares> shares;

  static constexpr auto name = "share_delivery";
  static constexpr auto fields(auto& self) { return std::tie(self.shares); }
};

/// Step 3, from a member; `secure_packet::words` holds the masked integers.
struct masked_input {
  secure_digest masked_against;  ///< See `digest_of` a list of keys.

  static constexpr auto name = "masked_input";
  static constexpr auto fields(auto& self) { return std::tie(self.masked_against); }
};

/// From a leader: the members whose masked inputs have arrived.
struct survivor_list {
  std::vector<member_index> survivors;

  static constexpr auto name = "survivor_list";
  static constexpr auto fields(auto& self) { return std::tie(self.survivors); }
};

/// Step 4, from a member: its signature of `survivor_statement`.
struct confirmation {
  member_index member = 0;
  messages::signature signature;

  static constexpr auto name = "confirmation";
  static constexpr auto fields(auto& self) { return std::tie(self.member, self.signature); }
};

/// From a leader: the signatures that have arrived.
struct confirmation_list {
  std::vector<confirmation> confirmations;

  static constexpr auto name = "confirmation_list";
  static constexpr auto fields(auto& self) { return std::tie(self.confirmations); }
};

/// Step 5, from a member. It repeats the lists that the member signed, for the observers.
struct revealed_shares {
  std::vector<signed_keys> masked_against;  ///< The sender included.
  std::vector<member_index> survivors;
  /// One for each of `masked_against`: of the seed of a survivor, of the mask key of any other.
  std::vector<share_bytes> shares;

  static constexpr auto name = "revealed_shares";
  static constexpr auto fields(auto& self) {
    return std::tie(self.masked_against, self.survivors, self.shares);
  }
};

using secure_body = std::variant<signed_keys, key_list, share_upload, share_delivery, masked_input,
                                 survivor_list, confirmation, confirmation_list, revealed_shares>;

/// The `control` bytes of `body` in the session with this digest.
[[nodiscard]] messages::shared_bytes encode_control(const secure_digest& session, secure_body body);

/// The message in `packet`. Its lists are strictly ascending and name only members of the bucket,
/// and `words` has the size that its kind requires.
///
/// Errors: malformed, wrong_session; any bytes give a message or one of these.
messages::result<secure_body, secure_rejection> decode_packet(const secure_packet& packet,
                                                              const secure_session& session,
                                                              const secure_digest& digest);

/// The message in `packet` without a check of its session or lists, for tools that watch a run.
[[nodiscard]] std::optional<secure_body> inspect_packet(const secure_packet& packet);

/// Whether the member that `keys` names has signed them in this session.
[[nodiscard]] bool is_authentic(const signed_keys& keys, const secure_session& session,
                                const secure_digest& digest);

/// The hash of the members that an input was masked against, with their keys.
[[nodiscard]] secure_digest digest_of(std::span<const signed_keys> masked_against);

/// What a member signs in step 1.
[[nodiscard]] std::vector<std::byte> key_statement(const secure_digest& session,
                                                   const signed_keys& keys);

/// What a member signs in step 4.
[[nodiscard]] std::vector<std::byte> survivor_statement(const secure_digest& session,
                                                        const secure_digest& masked_against,
                                                        std::span<const member_index> survivors);

}  // namespace starling::aggregation

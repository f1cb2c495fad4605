#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "actors/knowledge/log/batch.hpp"

namespace starling::knowledge {

inline constexpr std::size_t ban_reason_max = 512;  ///< Bytes.

struct ban_record {
  std::string network;
  author_id banned;
  std::string reason;
  author_id issuer{};  ///< Follows from the key that signs.
};

std::vector<std::byte> sign_ban(const ban_record& ban, const messages::identity& issuer);
/// Errors: malformed, bad_signature.
messages::result<ban_record, error> verify_ban(std::span<const std::byte> bytes);

std::vector<std::byte> encode_evidence(std::span<const std::byte> one_batch,
                                       std::span<const std::byte> other_batch);
/// The two batches, which are validly signed and conflict. Errors: malformed, bad_signature.
messages::result<std::array<shared_batch, 2>, error> verify_evidence(
    std::span<const std::byte> bytes, batch_verifier& verifier);

}  // namespace starling::knowledge

#pragma once

#include <cstddef>
#include <span>
#include <variant>
#include <vector>

#include "actors/knowledge/replica/replica_types.hpp"

// What two replicas send each other. See docs/protocols/knowledge.md.

namespace starling::knowledge {

inline constexpr std::size_t sync_message_bytes_max = std::size_t{1} << 20U;
inline constexpr std::size_t sync_list_max = 4096;

struct summary_message {
  batch_hash digest;
};
struct heads_message {
  std::vector<log_head> heads{};
  std::vector<author_id> bans{};
};
struct request_message {
  std::vector<log_range> ranges{};
  std::vector<author_id> bans{};
};
struct reply_message {
  std::vector<record> records{};
  std::vector<log_range> rest{};  ///< What was requested and did not fit.
};
struct push_message {
  std::vector<record> records{};
};
/// A message of a later version, which is ignored.
struct unknown_message {};

/// The order is part of the wire format.
using sync_message = std::variant<summary_message, heads_message, request_message, reply_message,
                                  push_message, unknown_message>;

std::vector<std::byte> encode_sync_message(const sync_message& message);
/// Errors: malformed, also beyond a limit. The records inside are not checked.
messages::result<sync_message, error> decode_sync_message(std::span<const std::byte> bytes);
/// The digest of a summary, from all heads and bans of a replica.
batch_hash digest_of(const heads_message& all);

}  // namespace starling::knowledge

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "actors/audit/retention/retention_record.hpp"
#include "messages/audit/merkle_tree.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

inline constexpr std::size_t expiry_bytes_max = std::size_t{512} << 20U;

/// What takes the place of an expired log. Nobody signs it: a verifier trusts only `leaves` and
/// `retention_line`, which it checks against the signed tree head.
struct expiry_record {
  messages::wall_time time{};
  std::vector<std::string> deleted{};
  std::string retention_line{};
  std::vector<messages::merkle_hash> leaves{};

  bool operator==(const expiry_record&) const = default;
};

std::string to_json(const expiry_record& record);

/// Accepts only the very bytes that `to_json` writes. Errors: one sentence.
messages::result<expiry_record, std::string> parse_expiry(std::string_view text);

/// The retention that allows this deletion. In a `finished` log only the record before the last
/// counts, so that a resumed run cannot be expired by the date of its first part.
///
/// Errors: one sentence: the record is not among the leaves, or its time had not passed.
messages::result<logged_retention, std::string> check_expiry(const expiry_record& record,
                                                             bool finished,
                                                             messages::wall_time now);

}  // namespace starling::actors

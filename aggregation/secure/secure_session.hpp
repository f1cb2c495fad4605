#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "aggregation/secure/bucket_terms.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/shared_bytes.hpp"
#include "messages/types/strong.hpp"

// What the members and the combiners of one secure sum have in common. The protocol is described in
// docs/protocols/secure-aggregation.md.

namespace starling::aggregation {

/// A member's position in its bucket, from 0 to s - 1.
using member_index = std::uint32_t;
using secure_digest = messages::octets<struct secure_digest_tag, 32>;

/// One sum of one bucket. Parties that differ in any field reject each other's messages.
struct secure_session {
  secure_digest run;  ///< Identifies the run.
  messages::round_number round;
  std::uint32_t bucket = 0;
  secure_digest base_model;  ///< The hash of the model that the inputs are changes of.
  bucket_terms terms;
  std::size_t dimension = 0;               ///< Integers in each input.
  std::vector<messages::peer_id> members;  ///< Who signs for each `member_index`.
};

/// The most integers in one input.
inline constexpr std::size_t secure_dimension_max = (std::size_t{1} << 27U) + 2;

/// Whether the terms are secure, there is an id for each member, and the dimension is from 1 to
/// `secure_dimension_max`.
[[nodiscard]] bool is_valid(const secure_session& session);

/// The hash of all fields. Every signature, encryption key and mask depends on it.
[[nodiscard]] secure_digest digest_of(const secure_session& session);

/// One message of the protocol. Whatever carries it need not look inside.
struct secure_packet {
  messages::shared_bytes control;  ///< At most `control_bytes_max(s)` bytes.
  messages::shared_bytes words;    ///< A masked input, 4 bytes for each integer; otherwise empty.

  bool operator==(const secure_packet&) const = default;
};

/// The limit of `secure_packet::control` in a bucket of `size` members.
constexpr std::size_t control_bytes_max(std::size_t size) {
  return 256 + 256 * size;
}

/// The five steps. In each, every member sends one message.
enum class secure_step : std::uint8_t { keys, shares, input, confirm, reveal, finished };

/// Why a packet was not used. The receiver's state is unchanged.
enum class secure_rejection : std::uint8_t {
  malformed,      ///< It cannot be decoded, exceeds a limit, or names an impossible member.
  wrong_session,  ///< It belongs to another run, round, bucket or base model.
  repeated,       ///< Its step is over, or its sender has answered. Normal on a lossy network.
  early,          ///< Its step has not begun. Normal on a lossy network.
  bad_signature,  ///< A signature is not that of the member that it names.
  bad_key,        ///< A public key is of small order.
  bad_share,      ///< An encrypted share cannot be decrypted.
  too_few,        ///< It lists fewer members than the threshold.
  excluded,       ///< Its list omits the receiver, or its sender was dropped in an earlier step.
  inconsistent,   ///< It contradicts an earlier step.
};

[[nodiscard]] std::string_view to_string(secure_rejection why);

}  // namespace starling::aggregation

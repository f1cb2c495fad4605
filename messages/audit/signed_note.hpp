#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/audit/merkle_tree.hpp"
#include "messages/security/keys.hpp"

// A tree head that its log has signed and witnesses have cosigned, all with Ed25519.
// Specifications: c2sp.org/signed-note, c2sp.org/tlog-checkpoint, c2sp.org/tlog-cosignature.

namespace starling::messages {

inline constexpr std::size_t note_bytes_max = 8192;
inline constexpr std::size_t note_signatures_max = 16;

struct note_signature {
  std::string name;
  std::string bytes;  ///< The key ID, and then what the key's algorithm makes.

  bool operator==(const note_signature&) const = default;
};

/// A checkpoint without extension lines.
struct signed_note {
  std::string origin;  ///< Names the log and its key; printable ASCII without spaces and '+'.
  tree_head head;
  std::vector<note_signature> signatures{};

  bool operator==(const signed_note&) const = default;
};

std::string to_text(const signed_note& note);
/// None unless `to_text` could have written it, within the limits above. Checks no signature.
std::optional<signed_note> parse_note(std::string_view text);

signed_note sign_head(std::string origin, const tree_head& head, const signing_pair& by);
[[nodiscard]] bool is_signed_by(const signed_note& note, const verification_key& key);

/// A witness's statement that `note` extends all that it has seen of the log. `time`: seconds
/// since 1970.
note_signature cosign(const signed_note& note, std::uint64_t time, const signing_pair& by);
/// The time of the valid cosignature of `key`; none where the note has none.
std::optional<std::uint64_t> cosigned_at(const signed_note& note, const verification_key& key);

/// Whether the two prove that the owner of `key` has signed two histories of one log.
[[nodiscard]] bool proves_fork(const signed_note& one, const signed_note& other,
                               const verification_key& key);

}  // namespace starling::messages

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "messages/security/peer_id.hpp"

// What an author writes. Every entry has a key and a time, in milliseconds since 1970; of an
// author's entries with one key, the latest counts. See docs/protocols/knowledge.md.

namespace starling::knowledge {

using author_id = messages::peer_id;
/// The SHA-256 of a memory's text and vector.
using memory_id = messages::octets<struct memory_id_tag, 32>;

inline constexpr std::size_t name_bytes_max = 1024;  ///< Of a state, action, node or field.
inline constexpr std::size_t text_bytes_max = std::size_t{128} << 10U;  ///< Of a memory or a value.
inline constexpr std::size_t dimension_max = 8192;
inline constexpr std::size_t next_states_max = 64;  ///< Of one pattern.
inline constexpr double reward_max = 1e100;         ///< In magnitude, so that no sum overflows.
/// The largest integer and time in a batch. JavaScript represents it exactly.
inline constexpr std::uint64_t integer_max = (std::uint64_t{1} << 53U) - 1;

enum class fault : std::uint8_t {
  invalid,          ///< An argument is empty, too long, not UTF-8 or not finite.
  wrong_dimension,  ///< A vector's dimension or embedder is not the swarm's.
  quota_exceeded,   ///< The author has no room left, or there are too many authors.
  not_authorised,   ///< The author has no valid ticket that grants writing.
  banned,           ///< The author is banned, or has signed two conflicting batches.
  future_time,      ///< A write is dated later than this agent's clock.
  malformed,        ///< The bytes are not a record, a message or an exported state.
  bad_signature,    ///< A record is not signed by the key that it names.
  storage,          ///< The folder cannot be read or written.
};

struct error {
  fault kind = fault::invalid;
  std::string message;  ///< A printable sentence for the user.
};
/// Empty on success.
using status = std::optional<error>;

inline constexpr std::size_t pattern_sources_max = 32;
inline constexpr double share_min = 1e-12;
inline constexpr std::size_t metadata_bytes_max = 8192;

/// What one process has contributed to a pattern.
struct pattern_source {
  std::uint64_t incarnation = 0;
  std::uint32_t visits = 0;
  double reward_sum = 0;
  double time = 0;  ///< Of its latest observation.

  bool operator==(const pattern_source&) const = default;
};

/// One author's experience of an action in a state. Key: state and action.
struct pattern_entry {
  double time = 0;
  std::string state;
  std::string action;
  std::uint32_t visits = 0;
  double reward = 0;  ///< A running mean with a smallest step.
  /// How often each state followed, sorted by name. The empty name is the end of an episode.
  std::vector<std::pair<std::string, std::uint32_t>> next{};
  /// The probability of each next state, in which old outcomes have faded. Empty: by the counts.
  std::vector<double> shares{};
  /// A version vector, so that copies of an agent add up their observations.
  std::vector<pattern_source> sources{};
  double unlisted_until = 0;  ///< Sources that are not listed are included up to this time.
  std::uint64_t log = 0;      ///< The incarnation that holds the entry. Not encoded.
};

/// Where a batch stands among those of its author.
struct log_position {
  std::uint64_t incarnation = 0;
  std::uint64_t sequence = 0;
  auto operator<=>(const log_position&) const = default;
};

struct node_link {
  std::string node;
  bool operator==(const node_link&) const = default;
};
/// Null (which also marks an erased field), a boolean, a finite number, a text or a link.
using field_value = std::variant<std::monostate, bool, double, std::string, node_link>;

/// Booleans, finite numbers and texts, by name.
using memory_metadata = std::map<std::string, field_value>;

/// A text and its vector. Key: the id.
struct memory_entry {
  double time = 0;
  std::string text;
  memory_id id{};
  std::uint32_t dimension = 0;
  /// Empty once the entry is in a batch: the vector then lies at `offset` in that batch's bytes.
  std::vector<float> vector{};
  log_position batch{};
  std::uint32_t offset = 0;
  memory_metadata metadata{};
  std::string embedder{};  ///< What made the vector. It is encoded in the batch's header.
};

/// One field of a node of the graph. Key: node and field.
struct field_entry {
  double time = 0;
  std::string node;
  std::string field;
  field_value value{};
};

/// The value that a field has now.
struct graph_field {
  field_entry entry;
  author_id author;
};

/// Views into an entry.
using entry_key = std::pair<std::string_view, std::string_view>;
inline entry_key key_of(const pattern_entry& entry) {
  return {entry.state, entry.action};
}
inline entry_key key_of(const memory_id& id) {
  return {{reinterpret_cast<const char*>(id.value.data()), id.value.size()}, {}};
}
inline entry_key key_of(const memory_entry& entry) {
  return key_of(entry.id);
}
inline entry_key key_of(const field_entry& entry) {
  return {entry.node, entry.field};
}

/// Whether `a` replaces `b`, which has the same key.
[[nodiscard]] bool supersedes(const pattern_entry& a, const pattern_entry& b);
[[nodiscard]] bool supersedes(const memory_entry& a, const memory_entry& b);
/// GUN's rule: the later time, and on a tie the greater JSON text in UTF-16 units.
[[nodiscard]] bool supersedes(const field_entry& a, const field_entry& b);

/// What an entry counts against the quota of bytes; no less than its encoding.
std::size_t size_of(const pattern_entry& entry);
std::size_t size_of(const memory_entry& entry);
std::size_t size_of(const field_entry& entry);

[[nodiscard]] bool is_utf8(std::string_view text);
[[nodiscard]] status check(const pattern_entry& entry);
[[nodiscard]] status check(const field_entry& entry);
[[nodiscard]] status check_memory(std::string_view text, std::span<const float> vector);

[[nodiscard]] status check(const memory_metadata& metadata);

memory_id memory_id_of(std::string_view text, std::span<const float> vector);
/// The text that JavaScript's `JSON.stringify` gives; a link is `{"#":node}`.
std::string to_json(const field_value& value);

std::string metadata_to_json(const memory_metadata& metadata);

}  // namespace starling::knowledge

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/knowledge/log/entries.hpp"
#include "messages/protocols/peer_messages.hpp"
#include "messages/types/result.hpp"

namespace starling::knowledge {

using batch_hash = messages::octets<struct batch_hash_tag, 32>;

inline constexpr std::size_t batch_bytes_max = std::size_t{256} << 10U;
/// The sum of `size_of` that always fits into a batch, with the largest header.
inline constexpr std::size_t batch_entry_bytes_max = std::size_t{240} << 10U;
inline constexpr std::size_t replaced_logs_max = 512;
inline constexpr std::size_t embedder_name_max = 256;  ///< Bytes.

struct entry_lists {
  std::vector<pattern_entry> patterns{};
  std::vector<memory_entry> memories{};
  std::vector<field_entry> fields{};

  [[nodiscard]] std::size_t size() const {
    return patterns.size() + memories.size() + fields.size();
  }
};

/// Entries that an author has signed together.
struct batch {
  std::string network{};
  messages::verification_key key{};
  std::optional<messages::peer_invitation> invitation{};
  log_position position{};
  batch_hash previous{};  ///< Zeros for the first batch of an incarnation.
  std::uint64_t time_ms = 0;
  std::string embedder{};  ///< What made the vectors of the memories.
  /// Not empty in the last batch of a snapshot: the logs that it replaces, and up to where.
  std::vector<log_position> replaces{};
  entry_lists entries{};

  // The members below follow from the encoding.
  author_id author{};
  batch_hash hash{};
  std::size_t size = 0;
  std::vector<std::byte> bytes{};  ///< Empty where a store holds them instead.
  /// Who has signed in the author's place, to remove memories. `hash` is then the original's.
  std::optional<author_id> redactor{};
};
using shared_batch = std::shared_ptr<const batch>;

/// Consecutive batches of one log.
struct log_range {
  author_id author;
  std::uint64_t incarnation = 0;
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};
/// A range that a replica holds, and the hash of its last batch.
struct log_head {
  log_range range;
  batch_hash hash;
};

/// Encodes and signs the members up to `entries`, except `key`. Checks nothing.
std::vector<std::byte> sign_batch(const batch& content, const messages::identity& author);
/// The same for a decoded batch of another author, from which memories were removed.
std::vector<std::byte> sign_redacted(const batch& content, const messages::identity& coordinator);

/// Checks form and limits, but no signature. Errors: malformed.
messages::result<batch, error> decode_batch(std::span<const std::byte> bytes);
/// Zeros if the bytes are too short to be a batch.
batch_hash hash_of_batch(std::span<const std::byte> bytes);
batch_hash sha256_of(std::span<const std::byte> bytes);
/// Whether the two prove that their author has written two versions of one log.
[[nodiscard]] bool conflict(const batch& a, const batch& b);

/// Entries without a batch, as they are stored until they are signed.
std::vector<std::byte> encode_entries(const entry_lists& entries);
messages::result<entry_lists, error> decode_entries(std::span<const std::byte> bytes);

/// Decodes batches and checks their signatures and those of their invitations.
class batch_verifier {
 public:
  virtual ~batch_verifier() = default;
  /// `hash` is `hash_of_batch(bytes)`. Errors: malformed, bad_signature.
  virtual messages::result<shared_batch, error> verify(std::span<const std::byte> bytes,
                                                       const batch_hash& hash);

 private:
  std::optional<messages::peer_invitation> last_valid_invitation_;
};

}  // namespace starling::knowledge

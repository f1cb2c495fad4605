#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "actors/knowledge/log/entries.hpp"
#include "messages/types/result.hpp"

namespace starling::knowledge {

/// The numbers are stored, and the first three are also sent.
enum class record_kind : std::uint8_t {
  batch,
  ban,
  evidence,
  unsigned_entry,  ///< A write that is not in a batch yet.
  setting,         ///< A named value. The replica uses "owner"; other names are free.
  vector,          ///< A memory's text, embedded again by this agent's model. Key: the memory's id.
};

/// Where a replica keeps its records. A call that has succeeded survives the end of the process.
/// For one thread at a time.
class record_store {
 public:
  using bytes = std::span<const std::byte>;
  virtual ~record_store() = default;

  /// Replaces any record of this kind and key.
  [[nodiscard]] virtual status put(record_kind kind, bytes key, bytes value) = 0;
  [[nodiscard]] virtual status erase(record_kind kind, bytes key) = 0;
  [[nodiscard]] virtual status erase_all(record_kind kind) = 0;
  /// Removes what is left of erased and replaced records from the files.
  [[nodiscard]] virtual status compact() { return {}; }
  /// Up to `size` bytes from `offset` on; empty if there is no such record.
  virtual messages::result<std::vector<std::byte>, error> read(record_kind kind, bytes key,
                                                               std::size_t offset,
                                                               std::size_t size) = 0;
  /// The keys of one kind, oldest record first.
  virtual messages::result<std::vector<std::vector<std::byte>>, error> keys(record_kind kind) = 0;
};

}  // namespace starling::knowledge

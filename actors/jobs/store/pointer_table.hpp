#pragma once

#include <cstdint>
#include <string>

#include "actors/jobs/format/json_text.hpp"
#include "actors/jobs/store/content_table.hpp"

namespace starling::actors {

inline constexpr std::int64_t pointers_max = 100'000;
inline constexpr std::size_t pointer_bytes_max = 1000;

/// A signed name for content.
struct pointer_row {
  std::string name;  ///< PEER_ID/NAME, where PEER_ID is the signer's.
  std::string hash;
  std::int64_t sequence = 0;
  std::string document;
};

/// Reads a signed {"name", "hash", "sequence"}.
///
/// Throws: job_error (bad_signature, invalid).
pointer_row verified_pointer(const json_value& document);

class pointer_table {
 public:
  pointer_table(database& sql, const content_table& content) : sql_(sql), content_(content) {}

  /// Replaces a pointer of the same name and a lower sequence. It must run inside a transaction.
  ///
  /// Throws: job_error (not_found if the content is not stored, outdated, store_full).
  void put(const pointer_row& pointer);
  /// Throws: job_error (not_found).
  [[nodiscard]] std::string document(const std::string& name) const;

 private:
  database& sql_;
  const content_table& content_;
};

}  // namespace starling::actors

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "actors/audit/log/log_records.hpp"

// Files that grow during a run are encrypted a record at a time, so that a crash leaves no
// plaintext and loses at most the last record.

namespace starling::actors {

using opened_bytes = messages::result<std::string, messages::sealed_file_refusal>;

/// Moves the content into the member `sealed`. The tree is built over the encrypted lines, so it
/// can be checked without the key. What that check and expiry need stays readable: a `retention`
/// record, and `succeeded` and `files` of a result.
log_record seal_record(const log_record& record, const file_cipher& cipher);

/// The line as it would be without encryption. Errors: `unsealed` for a line that is so already.
opened_bytes open_log_line(std::string_view line, const file_cipher& cipher);

inline constexpr std::string_view sealed_stream_begin = "starling sealed stream 1\n";

/// What follows `sealed_stream_begin` for the message with this index, from 0.
std::string sealed_stream_entry(std::uint64_t index, std::string_view message,
                                const file_cipher& cipher);

struct opened_stream {
  std::string content{};  ///< The messages, joined.
  bool torn = false;      ///< It ends within an entry, as it may after a crash.
};
messages::result<opened_stream, messages::sealed_file_refusal> open_sealed_stream(
    std::string_view stream, const file_cipher& cipher);

}  // namespace starling::actors

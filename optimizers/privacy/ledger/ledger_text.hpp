#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/privacy/ledger/privacy_ledger.hpp"

// The ledger's file format, which docs/reference/privacy-accounting.md describes.

namespace starling::optimizers {

inline constexpr std::size_t ledger_bytes_max = 128 * 1024;

[[nodiscard]] std::string ledger_to_text(const privacy_ledger& ledger);

/// Errors: a sentence, for another format or version, or any change since the text was written.
messages::result<privacy_ledger, std::string> ledger_from_text(std::string_view text);

/// Returns `body` followed by the line with its checksum.
[[nodiscard]] std::string with_ledger_checksum(std::string_view body);

}  // namespace starling::optimizers

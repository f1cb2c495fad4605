#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/security/files/sealed_file.hpp"

// What a search has added to its journal since its checkpoint: docs/reference/checkpoint.md.

namespace starling::deploy {

/// One record, with the bytes of the journal from `offset` on.
std::string journal_log_record(std::uint64_t offset, std::span<const std::byte> added,
                               const messages::file_key& key, const messages::file_salt& salt);

/// Appends what the log has beyond `journal`. For any bytes it stops at the first record that is
/// not whole. Returns false if that is more than an unfinished last one.
bool extend_from_log(std::vector<std::byte>& journal, std::string_view log,
                     const messages::file_key& key);

}  // namespace starling::deploy

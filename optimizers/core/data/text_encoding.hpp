#pragma once

#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/core/data/table_records.hpp"

namespace starling::optimizers {

/// A text in UTF-8, and how its letters were stored.
struct decoded_text {
  std::string text;
  std::string encoding;
};

/// Turns the bytes of a text file into UTF-8. `encoding` is a name that iconv knows; empty: a byte
/// order mark or the pattern of the bytes shows UTF-8 and UTF-16, and what is neither is taken for
/// Windows-1252, which holds Latin-1.
///
/// Errors: an unknown name; bytes that the encoding does not have; without a name a mixture of
///         UTF-8 and other bytes.
messages::result<decoded_text, table_fault> decode_text(std::string bytes,
                                                        const std::string& encoding);

bool is_ascii(std::string_view text);

/// One spelling for what looks alike: é as one character or as two, a no-break space or a blank,
/// full-width letters and digits or plain ones (Unicode's normal form KC).
std::string one_spelling(std::string_view text);

/// The same in small letters.
std::string in_small_letters(std::string_view text);

/// Where the first byte is that no UTF-8 has; npos: it is UTF-8 throughout.
std::size_t find_foreign_byte(std::string_view text);

}  // namespace starling::optimizers

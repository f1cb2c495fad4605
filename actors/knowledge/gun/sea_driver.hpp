#pragma once

#include <string>
#include <string_view>

#include "messages/types/result.hpp"

// Encrypted graph values in the format of GUN's SEA; see docs/protocols/gun.md.

namespace starling::knowledge {

/// Returns a text that `SEA.decrypt(value, secret)` reads. Each call has a new salt and IV.
///
/// Errors: the secret is empty, or the text is longer than 16 MiB.
messages::result<std::string, std::string> sea_encrypt(std::string_view text,
                                                       std::string_view secret);

/// Reads what `SEA.encrypt(text, secret)` returns.
///
/// Errors: the value has another format, or it was altered or encrypted with another secret.
messages::result<std::string, std::string> sea_decrypt(std::string_view value,
                                                       std::string_view secret);

}  // namespace starling::knowledge

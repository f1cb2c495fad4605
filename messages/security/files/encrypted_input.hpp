#pragma once

#include <string>
#include <string_view>

#include "messages/security/files/passphrase.hpp"

namespace starling::messages {

/// Whether a file that begins with these bytes is a sealed file, under a key or a passphrase.
inline bool is_sealed_file(std::string_view start) {
  return start.starts_with(sealed_file_begin) || start.starts_with(passphrase_begin);
}

/// What a reader without the key reports. `path`: the file or its run directory; `start`: the
/// file's first bytes.
inline std::string decrypt_advice(const std::string& path, std::string_view start) {
  return path + " is encrypted: run `starling decrypt " + path +
         (start.starts_with(passphrase_begin) ? " --passphrase" : " --key") +
         " FILE -o OUT`, and name OUT instead";
}

}  // namespace starling::messages

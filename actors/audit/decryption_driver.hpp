#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "actors/audit/run_verification.hpp"

namespace starling::actors {

/// The decrypted log is not what was signed, so it does not get that name.
inline constexpr const char* decrypted_log_file = "audit-log.decrypted.jsonl";

struct decrypted_file {
  std::string content{};
  bool torn = false;  ///< A log or a stream ends within a record, which is left out.
};

/// Decrypts a sealed file, a sealed stream or an audit log, in memory.
/// Errors: one sentence with the path.
messages::result<decrypted_file, std::string> decrypt_file(const std::filesystem::path& file,
                                                           const file_cipher& cipher);

struct decryption_outcome {
  std::vector<std::string> written{};   ///< Names, as a manifest has them.
  std::vector<std::string> problems{};  ///< A sentence for each file that was left out or cut.
};

/// Decrypts each encrypted file below `directory` to the same name below `output`, for its owner
/// alone. Other files are not copied, and no file is replaced.
decryption_outcome decrypt_directory(const std::filesystem::path& directory,
                                     const std::filesystem::path& output,
                                     const file_cipher& cipher);

/// Adds to `found` what can be said about the encryption of a run directory. With a cipher, each
/// encrypted file must decrypt; without one, a note says that this was not checked.
///
/// Throws: invalid_argument where all encrypted files are under another key.
void check_encryption(const std::filesystem::path& directory, const file_cipher* cipher,
                      run_verification& found);

}  // namespace starling::actors

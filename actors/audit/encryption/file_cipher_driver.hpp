#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "messages/security/files/passphrase.hpp"

namespace starling::actors {

/// Makes and opens sealed files under one key or passphrase. Safe to use from any thread.
class file_cipher {
 public:
  /// Each salt costs a run of Argon2id, so an input may not ask for any number of them.
  static constexpr std::size_t passphrase_salts_max = 256;

  explicit file_cipher(const messages::file_key& key);
  explicit file_cipher(std::string passphrase);

  [[nodiscard]] std::string seal(std::string_view content) const;
  /// The same name and content give the same bytes for as long as this object lives, so that a
  /// file can be hashed before it is written. Anything else gets another salt.
  [[nodiscard]] std::string seal_repeatably(std::string_view name, std::string_view content) const;

  /// A file under a key is `wrong_key` for a passphrase, and the other way round.
  messages::result<std::string, messages::sealed_file_refusal> open(std::string_view sealed) const;

 private:
  [[nodiscard]] std::string seal_with(std::string_view content,
                                      const messages::file_salt& salt) const;
  /// Null beyond `passphrase_salts_max`.
  const messages::file_key* derived_key(const messages::passphrase_salt& salt) const;

  messages::file_key key_;  ///< Unused with a passphrase.
  std::string passphrase_;
  messages::passphrase_salt own_salt_;
  messages::file_salt salt_seed_;
  mutable std::mutex mutex_;
  mutable std::map<messages::passphrase_salt, messages::file_key> derived_;
};

/// "it is not encrypted", and so on.
std::string refusal_text(messages::sealed_file_refusal why);

}  // namespace starling::actors

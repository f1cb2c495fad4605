#include "actors/audit/encryption/file_cipher_driver.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <sodium/core.h>
#include <sodium/randombytes.h>

#include "messages/security/files/encrypted_input.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::actors {

namespace {

template <class Octets>
Octets random_octets() {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  Octets out;
  randombytes_buf(out.value.data(), out.value.size());
  return out;
}

}  // namespace

file_cipher::file_cipher(const messages::file_key& key)
    : key_(key.bytes()), salt_seed_(random_octets<messages::file_salt>()) {}

file_cipher::file_cipher(std::string passphrase)
    : passphrase_(std::move(passphrase)),
      own_salt_(random_octets<messages::passphrase_salt>()),
      salt_seed_(random_octets<messages::file_salt>()) {}

const messages::file_key* file_cipher::derived_key(const messages::passphrase_salt& salt) const {
  const std::scoped_lock lock(mutex_);
  if (const auto known = derived_.find(salt); known != derived_.end()) return &known->second;
  if (derived_.size() >= passphrase_salts_max && salt != own_salt_) return nullptr;
  return &derived_.emplace(salt, messages::key_of(passphrase_, salt)).first->second;
}

std::string file_cipher::seal_with(std::string_view content,
                                   const messages::file_salt& salt) const {
  if (passphrase_.empty()) return messages::seal_file(content, key_, salt);
  return messages::with_salt(messages::seal_file(content, *derived_key(own_salt_), salt),
                             own_salt_);
}

std::string file_cipher::seal(std::string_view content) const {
  return seal_with(content, random_octets<messages::file_salt>());
}

std::string file_cipher::seal_repeatably(std::string_view name, std::string_view content) const {
  // BLAKE2b with a secret prefix is a pseudorandom function, so the salt reveals nothing.
  messages::content_hash hash;
  hash.add(salt_seed_.bytes());
  hash.add(messages::bytes_of(std::to_string(name.size()) + ':'));
  hash.add(messages::bytes_of(name));
  hash.add(messages::bytes_of(content));
  return seal_with(content, messages::octets_from_hex<messages::file_salt>(hash.hex()).value());
}

messages::result<std::string, messages::sealed_file_refusal> file_cipher::open(
    std::string_view sealed) const {
  using refusal = messages::sealed_file_refusal;
  if (!messages::is_sealed_file(sealed)) return messages::failure{refusal::unsealed};
  if (sealed.starts_with(messages::passphrase_begin) == passphrase_.empty()) {
    return messages::failure{refusal::wrong_key};
  }
  if (passphrase_.empty()) return messages::open_file(sealed, key_);
  const auto salt = messages::take_salt(sealed);
  const auto* key = salt ? derived_key(*salt) : nullptr;
  if (key == nullptr || !sealed.starts_with(messages::sealed_file_begin)) {
    return messages::failure{refusal::damaged};
  }
  return messages::open_file(sealed, *key);
}

std::string refusal_text(messages::sealed_file_refusal why) {
  switch (why) {
    case messages::sealed_file_refusal::unsealed:
      return "it is not encrypted";
    case messages::sealed_file_refusal::wrong_key:
      return "it is encrypted with another key or passphrase";
    case messages::sealed_file_refusal::damaged:
      break;
  }
  return "it is truncated or damaged";
}

}  // namespace starling::actors

#include "actors/knowledge/gun/sea_driver.hpp"

#include <openssl/evp.h>
#include <sodium/crypto_hash_sha256.h>
#include <sodium/randombytes.h>
#include <sodium/utils.h>

#include <array>
#include <memory>
#include <optional>
#include <vector>

#include <nlohmann/json.hpp>

#include "messages/text/base64.hpp"

namespace starling::knowledge {

namespace {

using sea_bytes = std::vector<unsigned char>;
using sea_failure = messages::failure<std::string>;

constexpr std::string_view sea_marker = "SEA";
constexpr std::size_t sea_salt_size = 9;
constexpr std::size_t sea_iv_size = 15;
constexpr std::size_t sea_tag_size = 16;
constexpr std::size_t sea_text_max = std::size_t{16} << 20U;

std::string sea_base64(const sea_bytes& bytes) {
  return messages::encode_base64(std::as_bytes(std::span(bytes)));
}

/// Empty if the member is missing or not base64.
sea_bytes sea_member(const nlohmann::json& object, const char* name) {
  const auto member = object.find(name);
  if (member == object.end() || !member->is_string()) return {};
  const auto bytes = messages::decode_base64(member->get_ref<const std::string&>());
  return bytes ? sea_bytes(bytes->begin(), bytes->end()) : sea_bytes();
}

/// SEA appends the salt to the secret as Latin-1 characters, and hashes that text as UTF-8.
std::array<unsigned char, crypto_hash_sha256_BYTES> sea_key(std::string_view secret,
                                                            const sea_bytes& salt) {
  sea_bytes input(secret.begin(), secret.end());
  for (const unsigned byte : salt) {
    if (byte >= 0x80) input.push_back(static_cast<unsigned char>(0xc0U | byte >> 6U));
    input.push_back(static_cast<unsigned char>(byte >= 0x80 ? byte & 0xbfU : byte));
  }
  std::array<unsigned char, crypto_hash_sha256_BYTES> key{};
  crypto_hash_sha256(key.data(), input.data(), input.size());
  sodium_memzero(input.data(), input.size());
  return key;
}

struct sea_box {
  sea_bytes body;  ///< The text or its ciphertext, and then the tag.
  sea_bytes iv;
  sea_bytes salt;
};

/// AES-256-GCM in place. libsodium's takes only an IV of 12 bytes.
bool sea_cipher(sea_box& box, std::string_view secret, bool encrypts) {
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> owner(EVP_CIPHER_CTX_new(),
                                                                              EVP_CIPHER_CTX_free);
  auto* const context = owner.get();
  auto key = sea_key(secret, box.salt);
  auto* const text = box.body.data();
  const auto text_size = static_cast<int>(box.body.size() - sea_tag_size);
  const auto control = [context](int request, std::size_t size, unsigned char* bytes) {
    return EVP_CIPHER_CTX_ctrl(context, request, static_cast<int>(size), bytes) == 1;
  };
  const int direction = encrypts ? 1 : 0;
  int written = 0;
  const bool done =
      context != nullptr &&
      EVP_CipherInit_ex(context, EVP_aes_256_gcm(), nullptr, nullptr, nullptr, direction) == 1 &&
      control(EVP_CTRL_GCM_SET_IVLEN, box.iv.size(), nullptr) &&
      EVP_CipherInit_ex(context, nullptr, nullptr, key.data(), box.iv.data(), direction) == 1 &&
      EVP_CipherUpdate(context, text, &written, text, text_size) == 1 &&
      (encrypts || control(EVP_CTRL_GCM_SET_TAG, sea_tag_size, text + text_size)) &&
      EVP_CipherFinal_ex(context, text + text_size, &written) == 1 &&
      (!encrypts || control(EVP_CTRL_GCM_GET_TAG, sea_tag_size, text + text_size));
  sodium_memzero(key.data(), key.size());
  return done;
}

std::optional<sea_box> parse_sea_box(std::string_view value) {
  if (!value.starts_with(sea_marker) || value.size() > 2 * sea_text_max) return std::nullopt;
  const auto object = nlohmann::json::parse(value.substr(sea_marker.size()), nullptr, false);
  sea_box box{sea_member(object, "ct"), sea_member(object, "iv"), sea_member(object, "s")};
  if (box.body.size() < sea_tag_size || box.iv.empty() || box.salt.empty()) return std::nullopt;
  return box;
}

}  // namespace

messages::result<std::string, std::string> sea_encrypt(std::string_view text,
                                                       std::string_view secret) {
  if (secret.empty()) return sea_failure{"the secret is empty"};
  if (text.size() > sea_text_max) return sea_failure{"the text is longer than 16 MiB"};
  sea_box box{sea_bytes(text.begin(), text.end()), sea_bytes(sea_iv_size),
              sea_bytes(sea_salt_size)};
  box.body.resize(text.size() + sea_tag_size);
  randombytes_buf(box.iv.data(), box.iv.size());
  randombytes_buf(box.salt.data(), box.salt.size());
  if (!sea_cipher(box, secret, true)) return sea_failure{"OpenSSL cannot encrypt with AES-256-GCM"};
  const nlohmann::json object{
      {"ct", sea_base64(box.body)}, {"iv", sea_base64(box.iv)}, {"s", sea_base64(box.salt)}};
  return std::string(sea_marker) + object.dump();
}

messages::result<std::string, std::string> sea_decrypt(std::string_view value,
                                                       std::string_view secret) {
  if (secret.empty()) return sea_failure{"the secret is empty"};
  auto box = parse_sea_box(value);
  if (!box) return sea_failure{R"(the value is not SEA{"ct":…,"iv":…,"s":…} with base64 texts)"};
  if (!sea_cipher(*box, secret, false)) {
    return sea_failure{"the secret is wrong, or the value was altered"};
  }
  box->body.resize(box->body.size() - sea_tag_size);
  return std::string(box->body.begin(), box->body.end());
}

}  // namespace starling::knowledge

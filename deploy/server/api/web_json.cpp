#include "deploy/server/api/web_json.hpp"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include "deploy/config/value.hpp"

namespace starling::deploy {

namespace {

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

}  // namespace

std::string as_text(const web_json& value) {
  return value.dump(-1, ' ', false, web_json::error_handler_t::replace);
}

void expect_keys(const web_json& object, const std::vector<std::string>& known) {
  for (auto one = object.begin(); one != object.end(); ++one) {
    if (std::ranges::count(known, one.key()) > 0) continue;
    const auto name = one.key().substr(0, 64);
    throw http_error(
        400, "invalid",
        name + ": unknown key" + did_you_mean(name, known) + " (accepted: " + listed(known) + ')');
  }
}

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()), unsigned_bytes(bytes),
                  static_cast<int>(bytes.size()));
  return text;
}

std::string from_base64(std::string_view text) {
  const std::unique_ptr<EVP_ENCODE_CTX, void (*)(EVP_ENCODE_CTX*)> state(EVP_ENCODE_CTX_new(),
                                                                         EVP_ENCODE_CTX_free);
  std::string bytes(text.size(), '\0');
  auto* to = reinterpret_cast<unsigned char*>(bytes.data());
  int size = 0, more = 0;
  EVP_DecodeInit(state.get());
  // To OpenSSL a dash is the end.
  if (text.find('-') != text.npos ||
      EVP_DecodeUpdate(state.get(), to, &size, unsigned_bytes(text),
                       static_cast<int>(text.size())) < 0 ||
      EVP_DecodeFinal(state.get(), to + size, &more) < 0) {
    throw http_error(400, "malformed",
                     "this is no base64 (accepted: A-Z, a-z, 0-9, + and /, padded with =)");
  }
  bytes.resize(size + more);
  return bytes;
}

std::string sha256(std::string_view bytes) {
  std::array<std::byte, SHA256_DIGEST_LENGTH> digest{};
  SHA256(unsigned_bytes(bytes), bytes.size(), messages::sodium_output(digest));
  return messages::to_hex(digest);
}

web_json signed_json(const char* type, web_json statement, const messages::identity& by) {
  statement["type"] = std::string("starling ") + type;
  const auto text = as_text(statement);
  return {
      {"statement", text},
      {"key", messages::to_hex(by.signing().public_key().bytes())},
      {"signature", messages::to_hex(by.signing().sign(std::as_bytes(std::span(text))).bytes())}};
}

web_json verified_json(const char* type, const web_json& document) {
  const auto part = [&](const char* name) {
    return document.contains(name) && document[name].is_string() ? document[name].get<std::string>()
                                                                 : "";
  };
  const auto text = part("statement");
  const auto key = messages::octets_from_hex<messages::verification_key>(part("key"));
  const auto signature = messages::octets_from_hex<messages::signature>(part("signature"));
  if (key && signature && document.size() == 3 &&
      verify(*key, std::as_bytes(std::span(text)), *signature)) {
    auto statement = parse_object(text);
    statement["signer"] = messages::to_hex(peer_id_of(*key).bytes());
    if (statement["type"] == std::string("starling ") + type) return statement;
  }
  throw http_error(403, "bad_signature", std::string("this is no signed ") + type);
}

}  // namespace starling::deploy

#include "deploy/server/api/web_json.hpp"

#include <openssl/evp.h>
#include <openssl/sha.h>
#include <simdjson.h>

#include "deploy/config/value.hpp"

namespace starling::deploy {

namespace {

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

/// A value takes many times the memory of its text, and copies recurse: both are bounded.
web_json converted(simdjson::dom::element from, int levels_left, std::size_t& values) {
  using enum simdjson::dom::element_type;
  if (levels_left < 0) throw web_refusal(400, "malformed", "JSON has at most 16 levels");
  if (++values > 4 << 20)
    throw web_refusal(413, "too_large",
                      "JSON has at most four million values; send more as the part `input`");
  switch (from.type()) {
    case ARRAY: {
      web_json::array_t all;
      all.reserve(std::min<std::size_t>(simdjson::dom::array(from).size(), 4 << 20));
      for (const auto one : simdjson::dom::array(from))
        all.push_back(converted(one, levels_left - 1, values));
      return all;
    }
    case OBJECT: {
      web_json::object_t all;
      for (const auto [key, one] : simdjson::dom::object(from))
        all[std::string(key)] = converted(one, levels_left - 1, values);
      return all;
    }
    case INT64:
      return std::int64_t(from);
    case UINT64:
      return std::uint64_t(from);
    case DOUBLE:
      return double(from);
    case STRING:
      return std::string(std::string_view(from));
    case BOOL:
      return bool(from);
    default:
      return nullptr;
  }
}

}  // namespace

/// By simdjson: the parser of `web_json` takes 20 ms for a megabyte.
web_json parse_object(std::string_view text) {
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  simdjson::dom::parser parser;
  simdjson::dom::element root;
  if (const auto wrong = parser.parse(text.data(), text.size()).get(root)) {
    throw web_refusal(400, "malformed",
                      std::string("this is no JSON: ") + simdjson::error_message(wrong));
  }
  std::size_t values = 0;
  auto value = converted(root, 16, values);
  if (!value.is_object()) throw web_refusal(400, "malformed", "a JSON object is expected");
  return value;
}

std::string as_text(const web_json& value) {
  return value.dump(-1, ' ', false, web_json::error_handler_t::replace);
}

void expect_keys(const web_json& object, const std::vector<std::string>& known) {
  for (auto one = object.begin(); one != object.end(); ++one) {
    if (std::ranges::count(known, one.key()) > 0) continue;
    const auto name = one.key().substr(0, 64);
    throw web_refusal(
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
    throw web_refusal(400, "malformed",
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
  throw web_refusal(403, "bad_signature", std::string("this is no signed ") + type);
}

}  // namespace starling::deploy

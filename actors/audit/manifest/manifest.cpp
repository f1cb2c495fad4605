#include "actors/audit/manifest/manifest.hpp"

#include <nlohmann/json.hpp>

#include "messages/text/base64.hpp"

namespace starling::actors {

namespace {

constexpr const char* payload_type = "application/vnd.in-toto+json";
constexpr const char* statement_type = "https://in-toto.io/Statement/v1";
constexpr const char* predicate_type = "urn:starling:run-directory:v1";

std::string envelope_text(std::string_view payload, const messages::verification_key& key,
                          const messages::signature& made) {
  return std::string(R"({"payloadType":")") + payload_type + R"(","payload":")" +
         messages::encode_base64(messages::text_bytes(payload)) + R"(","signatures":[{"keyid":")" +
         messages::to_hex(messages::peer_id_of(key).bytes()) + R"(","sig":")" +
         messages::encode_base64(made.bytes()) + "\"}]}\n";
}

std::string base64_member(const nlohmann::json& object, const char* name) {
  return messages::decode_base64(object.at(name).get_ref<const std::string&>()).value_or("");
}

/// Throws: json::exception.
manifest content_of(const nlohmann::json& statement) {
  manifest out;
  for (const auto& one : statement.at("subject")) {
    out.files[one.at("name").get<std::string>()] = {
        one.at("digest").at("sha256").get<std::string>(),
        one.at("annotations").at("size").get<std::uint64_t>()};
  }
  const auto& predicate = statement.at("predicate");
  predicate.at("nested").get_to(out.nested);
  predicate.at("excluded").get_to(out.excluded);
  predicate.at("host").get_to(out.host);
  predicate.at("one_time_key").get_to(out.one_time_key);
  out.signer = messages::octets_from_hex<messages::verification_key>(
                   predicate.at("signer_key").get<std::string>())
                   .value_or(messages::verification_key{});
  return out;
}

}  // namespace

std::string manifest_name(std::string_view file_name) {
  std::string name;
  for (const char c : file_name) {
    if (c >= ' ' && c <= '~' && c != '%') {
      name += c;
    } else {
      name += '%' + messages::to_hex(messages::text_bytes({&c, 1}));
    }
  }
  return name;
}

std::string dsse_signed_text(std::string_view type, std::string_view payload) {
  auto text = "DSSEv1 " + std::to_string(type.size()) + ' ';
  text += type;
  text += ' ' + std::to_string(payload.size()) + ' ';
  return text.append(payload);
}

std::string sign_manifest(const manifest& content, const messages::signing_pair& by) {
  auto subject = nlohmann::json::array();
  for (const auto& [name, digest] : content.files) {
    subject.push_back({{"name", name},
                       {"digest", {{"sha256", digest.sha256}}},
                       {"annotations", {{"size", digest.size}}}});
  }
  const nlohmann::json statement = {{"_type", statement_type},
                                    {"subject", std::move(subject)},
                                    {"predicateType", predicate_type},
                                    {"predicate",
                                     {{"signer_key", messages::to_hex(by.public_key().bytes())},
                                      {"one_time_key", content.one_time_key},
                                      {"host", content.host},
                                      {"nested", content.nested},
                                      {"excluded", content.excluded}}}};
  const auto payload = statement.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  const auto made = by.sign(messages::text_bytes(dsse_signed_text(payload_type, payload)));
  return envelope_text(payload, by.public_key(), made);
}

messages::result<manifest, std::string> parse_manifest(std::string_view text) {
  if (text.size() > manifest_bytes_max) return messages::failure{"it is larger than 64 MiB"};
  try {
    const auto envelope = nlohmann::json::parse(text);
    const auto payload = base64_member(envelope, "payload");
    const auto signature_bytes = base64_member(envelope.at("signatures").at(0), "sig");
    const auto made = messages::signature::from(messages::text_bytes(signature_bytes));
    const auto statement = nlohmann::json::parse(payload);
    if (statement.at("_type") != statement_type ||
        statement.at("predicateType") != predicate_type) {
      return messages::failure{std::string("it is not a statement of the type ") + predicate_type};
    }
    auto content = content_of(statement);
    const auto signed_text = dsse_signed_text(payload_type, payload);
    if (!made || !messages::verify(content.signer, messages::text_bytes(signed_text), *made)) {
      return messages::failure{"its signature is invalid"};
    }
    if (envelope_text(payload, content.signer, *made) != text) {
      return messages::failure{"its envelope has been changed"};
    }
    if (content.files.size() > manifest_files_max) {
      return messages::failure{"it lists more than 200,000 files"};
    }
    return content;
  } catch (const nlohmann::json::exception&) {
    return messages::failure{"it is not a signed manifest"};
  }
}

}  // namespace starling::actors

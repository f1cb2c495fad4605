#include "actors/jobs/format/signed_document.hpp"

namespace starling::actors {

json_value signed_json(const char* type, json_value statement, const messages::identity& by) {
  statement["type"] = std::string("starling ") + type;
  const auto text = as_text(statement);
  return {
      {"statement", text},
      {"key", messages::to_hex(by.signing().public_key().bytes())},
      {"signature", messages::to_hex(by.signing().sign(std::as_bytes(std::span(text))).bytes())}};
}

json_value verified_json(const char* type, const json_value& document) {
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
  throw job_error(job_fault::bad_signature, std::string("this is not a signed ") + type);
}

}  // namespace starling::actors

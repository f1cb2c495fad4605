#include "actors/federation/format/record_claim.hpp"

#include "messages/text/hexadecimal.hpp"

namespace starling::actors::federation {

record_claim record_claim::read(const json& document, const messages::identity& site) {
  const auto statement = verified_json("record head 1", document);
  const auto root =
      messages::octets_from_hex<messages::merkle_hash>(statement.at("root").get<std::string>());
  require(root && statement.at("signer") == messages::to_hex(site.id().bytes()),
          "this site has not signed that head of its record");
  return {{statement.at("size"), root.value_or(messages::merkle_hash())}, statement.at("spent")};
}

json record_claim::sign(const messages::identity& site) const {
  return signed_json(
      "record head 1",
      {{"size", head.size}, {"root", messages::to_hex(head.root.bytes())}, {"spent", spent}}, site);
}

}  // namespace starling::actors::federation

#include "messages/protocols/peer_messages.hpp"

#include <string>

#include <doctest/doctest.h>

#include "messages/codec/decode.hpp"
#include "messages/types/text_bytes.hpp"

using namespace starling::messages;

namespace {

template <class Octets>
Octets filled(std::uint8_t byte) {
  Octets out;
  out.value.fill(std::byte{byte});
  return out;
}

/// A msgpack binary of `size` equal bytes; the sizes here take one length byte.
std::string binary_hex(const std::string& byte, std::size_t size = 32) {
  std::string hex = size == 32 ? "c420" : "c440";
  for (std::size_t i = 0; i < size; ++i) hex += byte;
  return hex;
}

template <class Message>
void check_bytes(const Message& message, const std::string& expected) {
  const auto bytes = encode(message).value();
  CHECK(to_hex(bytes) == expected);
  CHECK(to_hex(encode(decode<Message>(bytes).value()).value()) == expected);
}

}  // namespace

TEST_CASE("each message between peers has its golden bytes") {
  const auto key = filled<verification_key>(0x11);
  const auto id = filled<content_id>(0x22);
  const auto by = filled<signature>(0x33);
  const shared_bytes payload(bytes_of("hi"));
  const std::string key_hex = binary_hex("11");
  const std::string id_hex = binary_hex("22");
  const std::string by_hex = binary_hex("33", 64);
  const auto control = check_bytes<peer_control>;

  check_bytes(peer_hello{1, "n", key, filled<agreement_key>(0x44), filled<agreement_key>(0x55), by},
              "9601a16e" + key_hex + binary_hex("44") + binary_hex("55") + by_hex);
  control(peer_credentials{{{"n", filled<peer_id>(0x22), "r", 7, key, by}}, 8, 30'000},
          "9200939196a16e" + id_hex + "a17207" + key_hex + by_hex + "08cd7530");
  control(peer_heartbeat{}, "920190");
  control(peer_goodbye{12, "no"}, "9202920ca26e6f");
  control(peer_publication{key, 1, 2, 3, "n", "t", payload, by},
          "920398" + key_hex + "010203a16ea174c4026869" + by_hex);
  control(manifest_request{1, id}, "92049201" + id_hex);
  control(content_manifest{1, id, 300, payload}, "92059401" + id_hex + "cd012cc4026869");
  control(content_chunk_request{2, id, 5}, "92069302" + id_hex + "05");
  control(content_chunk{2, payload}, "92079202c4026869");
  control(content_missing{2, id, true}, "92089302" + id_hex + "c3");
  control(content_probe{3}, "92099103");
  control(content_probe_reply{3}, "920a9103");
  control(content_finished{id}, "920b91" + id_hex);
}

#include "actors/audit/cosigning/cosign_message.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;

TEST_CASE("a cosigning message has its golden bytes, and is read back") {
  const auto bytes = encode_cosign({cosign_message::request, 7, "a", {{}}});
  CHECK(starling::messages::to_hex(std::as_bytes(std::span(bytes))) ==
        "940207a16191c420" + std::string(64, '0'));
  const auto read = decode_cosign(bytes);
  REQUIRE(read);
  CHECK(encode_cosign(*read) == bytes);
}

TEST_CASE("a cosigning message of an unknown kind, or beyond the limits, is rejected") {
  CHECK(!decode_cosign({}));
  CHECK(!decode_cosign(encode_cosign({cosign_message::done + 1})));
  CHECK(!decode_cosign(
      encode_cosign({cosign_message::request, 0, std::string(cosign_message_bytes_max, 'a')})));
  CHECK(!decode_cosign(
      encode_cosign({cosign_message::request, 0, "", starling::messages::merkle_proof(66)})));
}

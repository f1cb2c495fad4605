#include <doctest/doctest.h>

#include "actors/core/identity/agreement_message.hpp"

using namespace starling;

TEST_CASE("an agreement message of release 0.4.0, with ten fields, is read") {
  const actors::agreement_message hello{
      .number = 30, .nonce = std::string(32, 'a'), .established = true};
  auto bytes = actors::encode_agreement(hello);
  // An array of 17 has a header of three bytes, and each of its last seven values has one here.
  REQUIRE(std::vector(bytes.begin(), bytes.begin() + 3) == std::vector<std::uint8_t>{0xDC, 0, 17});
  bytes.erase(bytes.begin(), bytes.begin() + 2);
  bytes.front() = 0x9A;
  bytes.resize(bytes.size() - 7);

  const auto read = actors::decode_agreement(bytes, 2);
  REQUIRE(read);
  CHECK(read->number == 30);
  CHECK(read->established);
  CHECK_FALSE(read->counts_use);
  bytes.pop_back();
  CHECK_FALSE(actors::decode_agreement(bytes, 2));
}

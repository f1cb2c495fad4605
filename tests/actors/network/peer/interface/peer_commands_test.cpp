#include "actors/network/peer/interface/peer_commands.hpp"

#include <doctest/doctest.h>

#include "messages/types/text_bytes.hpp"

using namespace starling;

TEST_CASE("a content id is the SHA-256 of FIPS 180-4") {
  CHECK(messages::to_hex(actors::content_id_of(messages::bytes_of("abc")).bytes()) ==
        "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}

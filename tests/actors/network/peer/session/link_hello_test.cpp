#include "actors/network/peer/session/link_hello.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

raw_frame hello_of(const peer_options& options) {
  return hello_frame(options, options_of(7).identity->agreement().public_key());
}

}  // namespace

TEST_CASE("a hello has stable bytes and carries the sender's keys") {
  const auto sender = options_of(1);
  const auto bytes = hello_of(sender);
  CHECK(messages::to_hex(content_id_of(bytes).bytes()) ==
        "e50d3a9d7b0db8101d4e24be9901ea8798cabb3b4d1412e972a7eaeb7f6d33a6");
  const auto hello = read_hello(bytes, options_of(2));
  REQUIRE(hello);
  CHECK(messages::peer_id_of(hello->verification) == sender.identity->id());
  CHECK(hello->agreement == sender.identity->agreement().public_key());
}

TEST_CASE("a hello with any byte changed is rejected") {
  const auto bytes = hello_of(options_of(1));
  const auto reader = options_of(2);
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    auto changed = bytes;
    changed[at] ^= std::byte{1};
    CHECK_FALSE(read_hello(changed, reader));
  }
}

TEST_CASE("a hello of another version, another network or one's own key is rejected as such") {
  const raw_frame version_2{std::byte{0xc1}, std::byte{0x91}, std::byte{2}};
  CHECK(read_hello(version_2, options_of(2)).error().reason == close_reason::wrong_version);
  auto other = options_of(1);
  other.network = "north";
  CHECK(read_hello(hello_of(other), options_of(2)).error().detail ==
        "the other peer belongs to the network \"north\", and this one to \"starling\"");
  CHECK(read_hello(hello_of(other), other).error().reason == close_reason::unexpected_peer);
}

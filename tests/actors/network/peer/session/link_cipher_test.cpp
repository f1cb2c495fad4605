#include "actors/network/peer/session/link_cipher.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

link_cipher cipher_of(const peer_options& self, const peer_options& remote) {
  const messages::agreement_pair own{messages::agreement_seed(self.entropy)};
  const messages::agreement_pair theirs{messages::agreement_seed(remote.entropy)};
  messages::peer_hello hello;
  hello.verification = remote.identity->signing().public_key();
  hello.agreement = remote.identity->agreement().public_key();
  hello.ephemeral = theirs.public_key();
  return link_cipher::agree(self, own, hello).value();
}

bool opens(link_cipher& cipher, raw_frame bytes) {
  const auto opened = cipher.open(bytes);
  if (!opened) CHECK(opened.error() == link_open_error::unauthenticated);
  return static_cast<bool>(opened);
}

}  // namespace

TEST_CASE("a link's envelopes open once, in any order, and only the first of a key is signed") {
  const auto a = options_of(1);
  const auto b = options_of(2);
  auto sender = cipher_of(a, b);
  auto receiver = cipher_of(b, a);
  const auto seal = [&](messages::duration age) {
    return sender.seal(link_payload::application, text_frame("secret"), false, age);
  };
  auto first = seal(0s);
  auto second = seal(1s);
  const auto replay = second;
  CHECK(messages::to_hex(content_id_of(second).bytes()) ==
        "26beca133be3c80130b1aa866e0e90aaa7c79aa5ffe456fb0c39b9c2964046ec");
  const auto opened = receiver.open(second);
  REQUIRE(opened);
  CHECK_FALSE(opened->is_signed);
  CHECK(raw_frame(opened->bytes.begin(), opened->bytes.end()) == text_frame("secret"));
  CHECK(receiver.open(first).value().is_signed);
  CHECK_FALSE(opens(receiver, replay));
  CHECK(opens(receiver, seal(24h * 400)));
}

TEST_CASE("an envelope that is changed, reflected or from an earlier link is not authenticated") {
  const auto a = options_of(1);
  const auto b = options_of(2);
  const auto restarted = options_of(2, 1);
  auto sender = cipher_of(a, b);
  auto receiver = cipher_of(b, a);
  auto later_link = cipher_of(restarted, a);
  const auto bytes = sender.seal(link_payload::application, text_frame("secret"), true, 0s);
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    auto changed = bytes;
    changed[at] ^= std::byte{1};
    CHECK_FALSE(opens(receiver, changed));
  }
  CHECK_FALSE(opens(sender, bytes));
  CHECK_FALSE(opens(later_link, bytes));
  CHECK(opens(receiver, bytes));
}

TEST_CASE("a hello with a key of small order gives no link cipher") {
  const auto self = options_of(1);
  CHECK_FALSE(link_cipher::agree(self, self.identity->agreement(), messages::peer_hello{}));
}

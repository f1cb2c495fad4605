#include "actors/network/peer/session/link_hello.hpp"

#include <string>
#include <string_view>
#include <utility>

#include "messages/codec/decode.hpp"
#include "messages/security/signed_statement.hpp"

namespace starling::actors {

namespace {

constexpr std::string_view hello_tag = "starling/peer hello/1";
/// msgpack never uses this byte, so no envelope begins with it.
constexpr std::byte hello_marker{0xc1};

messages::failure<close_cause> hello_failure(close_reason reason, std::string detail) {
  return {close_cause{reason, std::move(detail)}};
}

}  // namespace

std::vector<std::byte> hello_frame(const peer_options& self,
                                   const messages::agreement_key& ephemeral) {
  messages::peer_hello hello{.network = self.network,
                             .verification = self.identity->signing().public_key(),
                             .agreement = self.identity->agreement().public_key(),
                             .ephemeral = ephemeral,
                             .signature = {}};
  messages::sign(hello_tag, hello, *self.identity);
  auto frame = messages::encode(hello).value();
  frame.insert(frame.begin(), hello_marker);
  return frame;
}

bool is_hello_frame(std::span<const std::byte> frame) {
  return !frame.empty() && frame.front() == hello_marker;
}

messages::result<messages::peer_hello, close_cause> read_hello(std::span<const std::byte> frame,
                                                               const peer_options& self) {
  const auto body = frame.subspan(is_hello_frame(frame) ? 1 : frame.size());
  // The version is read by itself, because another version may have other fields.
  messages::msgpack_reader start(body);
  static_cast<void>(start.array());
  const auto version = start.unsigned_number();
  if (start.ok() && version != messages::peer_protocol_version) {
    return hello_failure(close_reason::wrong_version,
                         "the other peer speaks version " + std::to_string(version) +
                             " of the protocol, and this one version " +
                             std::to_string(messages::peer_protocol_version));
  }
  auto hello = messages::decode<messages::peer_hello>(body);
  if (!hello || !is_peer_name(hello->network) ||
      !messages::is_signed(hello_tag, *hello, hello->verification)) {
    return hello_failure(close_reason::protocol_error, "the other side sent an invalid hello");
  }
  if (hello->network != self.network) {
    return hello_failure(close_reason::wrong_network,
                         "the other peer belongs to the network \"" + hello->network +
                             "\", and this one to \"" + self.network + '"');
  }
  // Equal ids would also give both directions the same key.
  if (hello->verification == self.identity->signing().public_key()) {
    return hello_failure(close_reason::unexpected_peer,
                         "both ends of the link use the same key; give each its own");
  }
  return std::move(*hello);
}

}  // namespace starling::actors

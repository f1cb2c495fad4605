#include "actors/network/peer/session/link_cipher.hpp"

#include <chrono>
#include <utility>

#include "messages/security/envelope/evidence.hpp"

namespace starling::actors {

namespace {

constexpr auto link_suite = messages::aead_suite::xchacha20_poly1305;

}  // namespace

std::optional<link_cipher> link_cipher::agree(const peer_options& self,
                                              const messages::agreement_pair& ephemeral,
                                              const messages::peer_hello& remote) {
  const messages::session_peer peer{messages::peer_id_of(remote.verification), remote.agreement,
                                    link_suite};
  auto roots =
      messages::ephemeral_session(*self.identity, ephemeral, peer, remote.ephemeral, self.network);
  if (!roots) return std::nullopt;
  return link_cipher(self, remote.verification, std::move(*roots));
}

link_cipher::link_cipher(const peer_options& self, const messages::verification_key& key,
                         messages::session_roots roots)
    : key_(key),
      peer_(messages::peer_id_of(key)),
      outbound_(*self.identity, {self.network, roots.tag, link_suite, std::move(roots.outgoing)},
                messages::wall_time{}),
      inbound_(link_suite, std::move(roots.incoming)) {}

std::vector<std::byte> link_cipher::seal(link_payload kind, std::span<const std::byte> payload,
                                         bool sign, messages::duration link_age) {
  const messages::outgoing message{
      .kind = {static_cast<std::uint16_t>(kind)}, .payload = payload, .always_signed = sign};
  const messages::wall_time time(std::chrono::floor<std::chrono::microseconds>(link_age));
  std::vector<std::byte> frame(payload.size() + messages::envelope_overhead_max);
  const auto sealed = outbound_.seal(peer_, message, time, frame);
  frame.resize(sealed ? sealed->size() : 0);
  return frame;
}

messages::result<opened_payload, link_open_error> link_cipher::open(std::span<std::byte> frame) {
  const messages::failure unauthenticated{link_open_error::unauthenticated};
  const auto read = messages::read_frame(frame);
  const auto& header = read.header;
  if (read.refused || header.sender != peer_ || header.session != outbound_.session() ||
      !header.topic.empty() || !inbound_.seen().fresh(header.sequence.value)) {
    return unauthenticated;
  }
  const auto body = frame.last(read.body.size());
  if (!inbound_.open(header, read.header_bytes, body)) return unauthenticated;

  opened_payload opened{static_cast<link_payload>(header.kind.value),
                        header.by == messages::authentication::signed_by_sender,
                        body.first(body.size() - messages::aead_tag_size)};
  if (opened.is_signed) {
    const messages::failure bad_signature{link_open_error::bad_signature};
    if (opened.bytes.size() < messages::signature::size) return bad_signature;
    const auto signature =
        *messages::signature::from(opened.bytes.first(messages::signature::size));
    opened.bytes = opened.bytes.subspan(messages::signature::size);
    const auto hash = messages::hash_payload(opened.bytes);
    if (!messages::verify_envelope(key_, read.header_bytes, hash, signature)) return bad_signature;
  }
  if (!inbound_.take(header)) return unauthenticated;
  return opened;
}

}  // namespace starling::actors

#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "actors/network/peer/session/link_hello.hpp"
#include "messages/codec/decode.hpp"
#include "messages/security/envelope/evidence.hpp"
#include "tests/actors/network/peer/peer_network.hpp"

namespace peer_testing {

/// The other end of one link of a `peer_core`. It holds real keys and sends what the test says.
class scripted_peer {
 public:
  /// Attaches the link and exchanges hellos.
  scripted_peer(actors::peer_core& core, actors::session_id session, std::uint64_t key,
                const actors::link_terms& terms = {.role = "member"})
      : options(options_of(key)),
        core_(&core),
        session_(session),
        ephemeral_(messages::agreement_seed(options.entropy)) {
    const auto opening = core.attach(session, terms, time_at({}));
    remote_ =
        actors::read_hello(std::get<actors::write_frame>(opening.front()).bytes, options).value();
    cipher_ = actors::link_cipher::agree(options, ephemeral_, remote_);
    inject(actors::hello_frame(options, ephemeral_.public_key()));
  }

  void join() {
    inject(seal(messages::peer_credentials{{}, time_at({}).wall_seconds(), 30'000}, true));
    send(messages::peer_heartbeat{});
  }

  raw_frame seal(actors::link_payload kind, std::span<const std::byte> payload, bool sign = false) {
    return cipher_->seal(kind, payload, sign, {});
  }
  raw_frame seal(const messages::peer_control& control, bool sign = false) {
    return seal(actors::link_payload::control, messages::encode(control).value(), sign);
  }
  void send(const messages::peer_control& control) { inject(seal(control)); }

  /// An envelope under the link's key that names `sender`, with a signature of zeros inside.
  raw_frame seal_with_bad_signature(const messages::peer_id& sender) {
    const auto genuine = seal(messages::peer_heartbeat{}, true);
    const auto read = messages::read_frame(genuine);
    auto header = read.header;
    header.sender = sender;
    raw_frame forged = genuine;
    const auto header_bytes = messages::write_header(header, forged);
    const auto body = std::span(forged).last(read.body.size());
    std::ranges::fill(body, std::byte{0});
    const messages::session_peer peer{cipher_->peer(), remote_.agreement};
    const auto roots = messages::ephemeral_session(*options.identity, ephemeral_, peer,
                                                   remote_.ephemeral, options.network);
    static_cast<void>(messages::seal_in_place(
        peer.suite, messages::epoch_key(roots->outgoing, header.epoch),
        messages::envelope_nonce(header.sequence, header.time), header_bytes, body));
    return forged;
  }

  void inject(raw_frame bytes) { take(core_->receive(session_, std::move(bytes), time_at({}))); }

  /// Collects the events, and the control messages for this link.
  void take(actors::peer_effects effects) {
    for (auto& effect : effects) {
      if (auto* event = std::get_if<actors::peer_event>(&effect))
        events.push_back(std::move(*event));
      auto* write = std::get_if<actors::write_frame>(&effect);
      if (write == nullptr || write->session != session_) continue;
      const auto opened = cipher_->open(write->bytes);
      if (opened && opened->kind == actors::link_payload::control) {
        received.push_back(messages::decode<messages::peer_control>(opened->bytes).value());
      }
    }
  }

  actors::peer_options options;
  std::vector<actors::peer_event> events;
  std::vector<messages::peer_control> received;

 private:
  actors::peer_core* core_;
  actors::session_id session_;
  messages::agreement_pair ephemeral_;
  messages::peer_hello remote_;
  std::optional<actors::link_cipher> cipher_;
};

}  // namespace peer_testing

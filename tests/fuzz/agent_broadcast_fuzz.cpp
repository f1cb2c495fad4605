// Pieces, each behind its kind and length: packets on a shared channel, messages in a board's
// session, and a board's answers about a broadcast. The whole input is also a board's storage.

#include "actors/edge/agent/agent_store.hpp"
#include "actors/edge/gateway/agent_dialogue.hpp"
#include "tests/fuzz/require.hpp"
#include "transports/framing/poller.hpp"

namespace {

using namespace starling;
using device_type = actors::agent_device<messages::embedded_min, 64>;
using bytes = std::vector<std::byte>;
constexpr optimizers::small_mlp net{4, 0, 4};
constexpr messages::agent_group group{{2}, {}};

struct input_storage {
  std::span<const std::byte> content;
  [[nodiscard]] bool read(unsigned /*slot*/, std::size_t offset, std::span<std::byte> out) const {
    if (offset + out.size() > content.size()) return false;
    std::ranges::copy(content.subspan(offset, out.size()), out.begin());
    return true;
  }
  static bool write(unsigned /*slot*/, std::size_t /*offset*/, std::span<const std::byte> /*in*/) {
    return true;
  }
};

bytes sealed(messages::agent_session& session, std::span<const std::byte> message) {
  bytes block(messages::agent_block_bytes_max);
  std::ranges::copy(message, session.room_in(block).begin());
  block.resize(session.seal(block, message.size()));
  return block;
}

void send_block(device_type& device, transports::poller& link, std::span<const std::byte> block) {
  link.ask(block);
  for (auto turn = link.next({222, 218, 1}); turn.answers == 0; turn = link.next({222, 218, 1}))
    device.hear_packet(turn.packet, false, [](auto) {});
}

/// Brings a dialogue to the use of a broadcast, and has the agent answer that with `message`.
void answer_about_broadcast(std::span<const std::byte> message) {
  actors::agent_dialogue talk(net, {}, {});
  messages::agent_session agent(messages::agent_session::side::agent, {}, {});
  const messages::tensor model(std::span<const float>(std::vector<float>(net.dimension(), 1)));
  talk.join(group);
  talk.want({}, model);
  bytes greeting(17), status(16);
  agent.greet(greeting);
  agent.meet(talk.next().value());
  talk.hear(greeting);
  talk.next();
  status.resize(encode_for_agent(messages::set_up_status{{}, 3}, status));
  auto answer = sealed(agent, status);
  talk.hear(answer);
  const auto broadcast = std::make_shared<const actors::model_broadcast>(
      actors::model_broadcast::make(model, {}, {group, 1, {}, 11}).value());
  talk.use(broadcast, actors::agent_dialogue::chunks::sent);
  talk.next();
  answer = sealed(agent, message);
  talk.hear(answer);
  for (const auto gap : talk.take_gaps()) require(gap < broadcast->chunks());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto input = std::as_bytes(std::span(data, size));
  actors::agent_memory<64> memory{};
  device_type device({}, {}, {}, memory);
  actors::agent_store<input_storage> store({input}, {2});
  if (store.restore_model(device.member)) require(device.member.whole_model().size() <= 64);
  require(!store.take_session(device.member));  // this storage does not erase it

  messages::agent_session gateway(messages::agent_session::side::gateway, {}, {});
  gateway.resume({.next = 1});
  device.resume({{.next = 1}, group});
  transports::poller link(false);
  for (auto rest = input; rest.size() >= 2;) {
    const auto kind = std::to_integer<int>(rest[0]) % 3;
    const auto piece =
        rest.subspan(2, std::min(std::to_integer<std::size_t>(rest[1]), rest.size() - 2));
    rest = rest.subspan(2 + piece.size());
    const auto before = device.member.models_received();
    if (kind == 0) {
      device.hear_packet(piece, true, [](auto) {});
      require(device.member.models_received() == before);
    }
    if (kind == 1) send_block(device, link, sealed(gateway, piece));
    if (kind == 2) answer_about_broadcast(piece);
  }
  return 0;
}

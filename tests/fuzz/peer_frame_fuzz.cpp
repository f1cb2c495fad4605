#include <algorithm>
#include <chrono>
#include <cstdint>
#include <span>

#include "tests/actors/network/peer/scripted_peer.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;
using namespace peer_testing;

namespace {

/// As a frame from anybody: nobody joins, and a joined session only counts it.
void send_raw(actors::peer_core& core, scripted_peer& member, std::span<const std::byte> input) {
  const raw_frame bytes(input.begin(), input.end());
  static_cast<void>(core.attach({2}, {.role = "member"}, time_at({})));
  static_cast<void>(core.receive({2}, bytes, time_at({})));
  require(core.statistics().sessions == 1);
  member.events.clear();
  member.inject(bytes);
  require(member.events.empty() || bytes.size() > actors::peer_frame_max);
}

/// As control messages under a link's key, each after its length in two bytes.
void send_sealed(scripted_peer& sender, std::span<const std::byte> input) {
  while (input.size() >= 2) {
    const auto length =
        std::to_integer<std::size_t>(input[0]) * 256 + std::to_integer<std::size_t>(input[1]);
    const auto payload = input.subspan(2).first(std::min(length, input.size() - 2));
    sender.inject(sender.seal(actors::link_payload::control, payload, true));
    input = input.subspan(2 + payload.size());
  }
}

}  // namespace

/// Whatever a member or a stranger sends to a peer that serves one item and fetches another: only
/// the sender can be banned, no stranger joins, content is never wrong, and all timers run out.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const auto input = std::as_bytes(std::span(data + 1, size - 1));
  static const auto served = random_item(40'000);
  static const auto wanted = actors::content_id_of(messages::bytes_of("wanted"));
  auto options = options_of(1);
  options.supplies_content = true;
  options.content_item_max = {1U << 20U};
  actors::peer_core core(options);
  const bool is_stranger = data[0] % 3 == 2;
  scripted_peer sender(core, {1}, 2, is_stranger ? actors::link_terms{} : link_setup{}.first);
  if (!is_stranger) sender.join();
  sender.take(core.step(served, time_at({})));
  sender.take(core.step(actors::subscribe_topic{"news"}, time_at({})));
  sender.take(core.step(actors::fetch_content{wanted}, time_at({})));

  if (data[0] % 3 == 0) {
    send_raw(core, sender, input);
  } else {
    send_sealed(sender, input);
  }
  for (int minutes = 2; minutes <= 4; minutes += 2) {
    sender.take(core.advance(time_at(std::chrono::minutes(minutes))));
  }

  require(!core.next_deadline());
  require(!is_stranger || events_in<actors::peer_joined>(sender.events).empty());
  for (const auto& ban : events_in<actors::peer_banned>(sender.events)) {
    require(ban.peer == sender.options.identity->id());
  }
  const auto arrived = events_in<actors::content_arrived>(sender.events);
  require(arrived.size() + events_in<actors::content_failed>(sender.events).size() == 1);
  require(arrived.empty() || arrived[0].bytes == text_payload("wanted"));
  return 0;
}

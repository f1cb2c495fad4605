#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/network/peer/peer_core.hpp"
#include "messages/types/text_bytes.hpp"
#include "messages/types/timer_table.hpp"
#include "tests/support/noise.hpp"
#include "transports/emulation/emulated_link.hpp"

// Peer cores joined by emulated links, on a clock that the test moves.

namespace peer_testing {

namespace actors = starling::actors;
namespace messages = starling::messages;
using raw_frame = std::vector<std::byte>;

/// 2030-01-01, the wall time at which every test starts.
inline constexpr std::chrono::sys_seconds start_time{std::chrono::seconds(1'893'456'000)};

inline actors::peer_time time_at(messages::duration since_start) {
  return {messages::time_point(since_start),
          start_time + std::chrono::floor<std::chrono::microseconds>(since_start)};
}

/// The identity depends on `key` alone, and the link keys on `start` too.
inline actors::peer_options options_of(std::uint64_t key, std::uint64_t start = 0) {
  actors::peer_options options;
  options.identity = actors::identity_from(actors::entropy_from_seed(key));
  options.entropy = actors::entropy_from_seed(messages::substream(key, "entropy", start));
  return options;
}
inline messages::peer_id id_of(std::uint64_t key) {
  return options_of(key).identity->id();
}

inline raw_frame text_frame(std::string_view text) {
  const auto bytes = messages::bytes_of(text);
  return {bytes.begin(), bytes.end()};
}
inline messages::shared_bytes text_payload(std::string_view text) {
  return messages::shared_bytes(messages::bytes_of(text));
}
inline actors::put_content random_item(std::size_t size, std::uint64_t seed = 1) {
  messages::random_source random(seed);
  const auto bytes = support::noise(size, random);
  return {actors::content_id_of(bytes), messages::shared_bytes(bytes)};
}

template <class Event>
std::vector<Event> events_in(const std::vector<actors::peer_event>& events) {
  std::vector<Event> found;
  for (const auto& event : events) {
    if (const auto* one = std::get_if<Event>(&event)) found.push_back(*one);
  }
  return found;
}

struct link_setup {
  actors::link_terms first{.role = "member"};
  actors::link_terms second{.role = "member"};
  starling::link::emulation emulate{};
  std::uint64_t seed = 0;
};

class peer_network {
 public:
  struct member {
    explicit member(actors::peer_options options) : core(std::move(options)) {}
    actors::peer_core core;
    std::chrono::seconds clock_offset{};
    std::vector<actors::peer_event> events;
  };

  /// Returns the peer's index.
  std::size_t add(actors::peer_options options) {
    peers.emplace_back(std::move(options));
    return peers.size() - 1;
  }

  /// The link has the same number at both ends.
  actors::session_id connect(std::size_t first, std::size_t second, const link_setup& setup = {}) {
    const actors::session_id session{links_.size() + 1};
    links_.push_back({{first, second},
                      {starling::transports::emulated_link(setup.emulate, 2 * setup.seed),
                       starling::transports::emulated_link(setup.emulate, 2 * setup.seed + 1)}});
    perform(first, peers[first].core.attach(session, setup.first, time_of(first)));
    perform(second, peers[second].core.attach(session, setup.second, time_of(second)));
    return session;
  }
  void cut(actors::session_id session) {
    for (const auto peer : links_[session.value - 1].ends) {
      perform(peer, peers[peer].core.detach(session, "cut", time_of(peer)));
    }
  }
  void command(std::size_t peer, actors::peer_command command) {
    perform(peer, peers[peer].core.step(std::move(command), time_of(peer)));
  }
  /// Hands a peer a frame as if it had come over the link.
  void inject(std::size_t peer, actors::session_id session, raw_frame bytes) {
    perform(peer, peers[peer].core.receive(session, std::move(bytes), time_of(peer)));
  }

  /// Returns whether `done` came true within the time.
  bool run_until(const std::function<bool()>& done, messages::duration time) {
    const auto end = now + time;
    while (!done()) {
      std::optional<messages::time_point> next;
      if (!under_way_.empty()) next = messages::time_point(under_way_.begin()->first);
      for (const auto& peer : peers) next = messages::earlier(next, peer.core.next_deadline());
      if (!next || next->time_since_epoch() > end) {
        now = end;
        return false;
      }
      now = std::max(now, next->time_since_epoch());
      run_due();
    }
    return true;
  }
  void run(messages::duration time) {
    run_until([] { return false; }, time);
  }
  template <class Event>
  bool await(std::size_t peer, messages::duration time, std::size_t count = 1) {
    return run_until([&] { return events<Event>(peer).size() >= count; }, time);
  }

  template <class Event>
  [[nodiscard]] std::vector<Event> events(std::size_t peer) const {
    return events_in<Event>(peers[peer].events);
  }
  [[nodiscard]] actors::peer_statistics statistics(std::size_t peer) const {
    return peers[peer].core.statistics();
  }

  std::deque<member> peers;
  messages::duration now{};
  std::size_t wire_bytes = 0;  ///< Of all frames, in all directions.
  /// Sees each frame as it is sent. Returning false loses it.
  std::function<bool(std::size_t from, const raw_frame& bytes)> tap;

 private:
  struct link {
    std::array<std::size_t, 2> ends;
    std::array<starling::transports::emulated_link, 2> lines;
  };
  struct arrival {
    std::size_t peer;
    actors::session_id session;
    raw_frame bytes;
  };

  [[nodiscard]] actors::peer_time time_of(std::size_t peer) const {
    auto time = time_at(now);
    time.wall += peers[peer].clock_offset;
    return time;
  }

  void run_due() {
    if (!under_way_.empty() && under_way_.begin()->first <= now) {
      auto next = std::move(under_way_.extract(under_way_.begin()).mapped());
      return inject(next.peer, next.session, std::move(next.bytes));
    }
    for (std::size_t peer = 0; peer < peers.size(); ++peer) {
      perform(peer, peers[peer].core.advance(time_of(peer)));
    }
  }

  void perform(std::size_t peer, actors::peer_effects effects) {
    for (auto& effect : effects) {
      if (auto* event = std::get_if<actors::peer_event>(&effect)) {
        peers[peer].events.push_back(std::move(*event));
      } else if (const auto* write = std::get_if<actors::write_frame>(&effect)) {
        carry(peer, *write);
      }
    }
  }

  void carry(std::size_t from, const actors::write_frame& write) {
    wire_bytes += write.bytes.size();
    if (tap && !tap(from, write.bytes)) return;
    auto& on = links_[write.session.value - 1];
    const std::size_t end = on.ends[0] == from ? 0 : 1;
    std::vector<messages::duration> delays;
    on.lines[end].carry({{0}, {1}, {write.bytes.size()}}, now, delays);
    for (const auto delay : delays) {
      under_way_.emplace(now + delay, arrival{on.ends[1 - end], write.session, write.bytes});
    }
  }

  std::vector<link> links_;
  std::multimap<messages::duration, arrival> under_way_;
};

/// Peers with the keys 1 to `count`, at the indices from 0, and no links.
inline void add_peers(peer_network& network, std::uint64_t count) {
  for (std::uint64_t key = 1; key <= count; ++key) network.add(options_of(key));
}

}  // namespace peer_testing

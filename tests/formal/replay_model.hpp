#pragma once

#include <array>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <optional>

#include "messages/security/envelope/envelope_endpoint.hpp"
#include "tests/aggregation/secure/test_bucket.hpp"
#include "tests/formal/exploration.hpp"

namespace formal {

namespace messages = starling::messages;

/// One `inbound_stream` and its replay window, with sequence numbers at the edges of the window's
/// words, of its size and of its ring. The stream is restored from saved bytes before each arrival.
class window_model {
 public:
  struct state {
    messages::replay_window::state saved{};
    unsigned delivered = 0;  ///< One bit for each number.
    bool replayed = false;
  };

  static state initial() { return {}; }
  static std::string key(const state& of) {
    return bytes_of(of.saved) + sentence(of.delivered, of.replayed);
  }
  static invariant_names violated(const state& in) {
    return in.replayed ? invariant_names{"NoReplay"} : invariant_names{};
  }
  static bool is_goal(const state& in) { return in.delivered + 1 == 1U << numbers.size(); }

  static void successors(const state& from, const auto& add) {
    for (std::size_t i = 0; i < numbers.size(); ++i) {
      messages::inbound_stream stream(messages::aead_suite::xchacha20_poly1305, {});
      stream.restore(messages::replay_window::restored(from.saved));
      messages::envelope_header header;
      header.sequence = {numbers[i]};
      const unsigned taken = stream.take(header) ? 1U << i : 0;
      add(state{stream.seen().save(), from.delivered | taken, (from.delivered & taken) != 0},
          [&] { return sentence("number", numbers[i], "arrives"); });
    }
  }

 private:
  static constexpr std::array<std::uint64_t, 12> numbers{1,    2,    63,   64,   65,   1024,
                                                         1025, 1087, 1088, 1089, 1152, 2177};
};

/// One `envelope_endpoint` that opens real envelopes of other peers, and restarts once.
class endpoint_model {
 public:
  enum class recovery : unsigned char {
    saved_windows,  ///< It restores what it saved last, as a program that uses the library does.
    new_sessions,   ///< It agrees on new session keys, as a host does.
  };
  struct state {
    std::vector<std::size_t> history;  ///< The envelopes that were delivered, and `restart`.
    std::string saved{};               ///< The endpoint's windows.
  };

  /// Each sender seals two envelopes, restarts, and seals a third.
  endpoint_model(recovery kind, std::size_t senders) : kind_(kind), registry_(open_registry()) {
    const messages::registration_terms terms{messages::role::contributor, {"lz4"}, start, "formal"};
    for (std::size_t i = 0; i <= senders; ++i) {
      peers_.emplace_back(secure_test::numbered_secret<messages::signing_seed>(i),
                          secure_test::numbered_secret<messages::agreement_seed>(i << 8U));
      registrations_.push_back(make_registration(peers_.back(), terms));
      if (!registry_.admit(registrations_.back())) std::abort();
    }
    for (std::size_t sender = 1; sender <= senders; ++sender) {
      for (const std::size_t restarts : {0U, 1U}) {
        const auto endpoint = started(sender, restarts);
        for (std::size_t i = restarts; i < 2; ++i) {
          std::vector<std::byte> room(messages::envelope_overhead_max);
          const auto sealed = endpoint->seal(peers_[0].id(), {{1}, {}}, time_of(restarts), room);
          envelopes_.emplace_back(sealed->begin(), sealed->end());
        }
      }
    }
  }

  static state initial() { return {}; }
  static std::string key(const state& of) {
    auto sorted = of.history;
    const auto at = std::ranges::find(sorted, restart);
    std::sort(sorted.begin(), at);
    std::sort(at, sorted.end());
    return bytes_of(sorted) + of.saved;
  }
  static invariant_names violated(const state& in) {
    const bool twice = !in.history.empty() && std::ranges::count(in.history, in.history.back()) > 1;
    return twice ? invariant_names{"NoReplay"} : invariant_names{};
  }
  [[nodiscard]] bool is_goal(const state& in) const {
    return in.history.size() > envelopes_.size();
  }

  void successors(const state& from, const auto& add) const {
    auto receiver = after(from.history);
    for (std::size_t i = 0; i < envelopes_.size(); ++i) {
      if (!opens(*receiver, i)) continue;
      state next{from.history, bytes_of(receiver->save())};
      next.history.push_back(i);
      add(next, [&] { return sentence("envelope", i % 3, "of peer", i / 3 + 1, "is delivered"); });
      receiver = after(from.history);
    }
    if (std::ranges::count(from.history, restart) > 0) return;
    state next = from;
    next.history.push_back(restart);
    add(next, [] { return sentence("the receiver restarts"); });
  }

 private:
  using endpoint_pointer = std::unique_ptr<messages::envelope_endpoint>;
  static constexpr std::size_t restart = SIZE_MAX;
  static constexpr messages::wall_time start{std::chrono::seconds(1'800'000'000)};

  static messages::wall_time time_of(std::size_t restarts) {
    return start + std::chrono::seconds(restarts);
  }
  static messages::peer_registry open_registry() {
    messages::registry_options options;
    options.swarm = "formal";
    options.danger_open = true;
    return messages::peer_registry(options);
  }
  static messages::agreement_pair session_pair(std::size_t peer, std::size_t restarts) {
    const std::size_t number = (10 + 2 * peer + restarts) << 8U;
    return messages::agreement_pair(secure_test::numbered_secret<messages::agreement_seed>(number));
  }

  /// Peer 0 is the receiver.
  [[nodiscard]] endpoint_pointer started(std::size_t peer, std::size_t restarts) const {
    auto endpoint = std::make_unique<messages::envelope_endpoint>(
        peers_[peer], registrations_[peer], registry_, messages::endpoint_options{});
    for (std::size_t other = 0; other < peers_.size(); ++other) {
      if (kind_ != recovery::new_sessions || (peer == 0) == (other == 0)) continue;
      const auto theirs = session_pair(other, restarts).public_key();
      const auto own = session_pair(peer, restarts);
      if (endpoint->upgrade(peers_[other].id(), own, theirs, time_of(restarts))) std::abort();
    }
    return endpoint;
  }
  bool opens(messages::envelope_endpoint& receiver, std::size_t envelope) const {
    auto frame = envelopes_[envelope];
    return static_cast<bool>(receiver.open({frame}, time_of(1)));
  }
  [[nodiscard]] endpoint_pointer after(const std::vector<std::size_t>& history) const {
    auto receiver = started(0, 0);
    for (const std::size_t event : history) {
      if (event != restart) {
        if (!opens(*receiver, event)) std::abort();
        continue;
      }
      const auto saved = receiver->save();
      receiver = started(0, 1);
      if (kind_ == recovery::saved_windows && !receiver->restore(saved)) std::abort();
    }
    return receiver;
  }

  recovery kind_;
  messages::peer_registry registry_;
  std::vector<messages::identity> peers_;
  std::vector<messages::registration> registrations_;
  std::vector<std::vector<std::byte>> envelopes_;
};

}  // namespace formal

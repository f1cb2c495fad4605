#pragma once

#include <cstdint>
#include <cstdlib>
#include <set>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/round/round.hpp"
#include "tests/formal/exploration.hpp"

namespace formal {

/// One `actors::round` that collects from four nodes. Any update of the current or an earlier round
/// may arrive at any time and any number of times, which covers whatever the other nodes and the
/// network do. Like the core's owners, the model holds back updates for later rounds.
class round_model {
 public:
  struct state {
    std::vector<std::byte> core;  ///< As a checkpoint stores it.
    std::uint8_t seconds = 0;
    std::uint8_t closed = 0;  ///< Rounds.
    bool restarted = false;
    invariant_names violated{};
  };

  round_model(starling::round_mode mode, double quorum) {
    policy_.mode = mode;
    policy_.quorum = quorum;
    policy_.deadline = std::chrono::seconds(2);
    policy_.staleness_max = 1;
  }

  [[nodiscard]] state initial() const {
    state first;
    round core(policy_);
    open(core, 1, first);
    return stored(core, first);
  }
  static std::string key(const state& of) {
    const std::size_t rest[] = {of.seconds, of.closed, of.restarted, of.violated.size()};
    return bytes_of(of.core) + bytes_of(rest);
  }
  static invariant_names violated(const state& in) { return in.violated; }
  static bool is_goal(const state& in) { return in.closed == rounds; }

  void successors(const state& from, const auto& add) const {
    const std::uint64_t number = restored(from).number().value;
    if (number > rounds) return;
    // Applies one event to a copy of the core.
    const auto event = [&](const auto& apply, const auto&... words) {
      state next = from;
      round core = restored(from);
      apply(core, next);
      add(stored(core, next), [&] { return sentence(words...); });
    };
    for (std::uint32_t sender = 0; sender < nodes; ++sender) {
      for (std::uint64_t of = 1; of <= number; ++of) {
        event([&](round& core, state& next) { core.offer({sender}, update_for(of), now(next)); },
              "the update of node", sender, "for round", of, "arrives");
      }
    }
    if (from.seconds < seconds_max) {
      event([](round& /*core*/, state& next) { ++next.seconds; }, "a second passes");
    }
    event([&](round& core, state& next) { judge(core, next); }, "round", number, "is judged");
    event([&](round& core, state& next) { open(core, number + 1, next); }, "round", number,
          "is abandoned");
    if (from.restarted) return;
    const auto restart = [&](round& core, state& next) {
      core = round(policy_);
      next.restarted = true;
      open(core, number + 1, next);
    };
    event(restart, "the node restarts");
  }

 private:
  using round = starling::actors::round;
  static constexpr std::uint32_t nodes = 4;
  static constexpr std::uint64_t rounds = 3;
  static constexpr std::uint8_t seconds_max = 2;

  /// Each round expects three of the four nodes.
  static bool expects(std::uint64_t number, std::uint32_t sender) { return sender != number; }
  static starling::messages::time_point now(const state& in) {
    return starling::messages::time_point{} + std::chrono::seconds(in.seconds);
  }
  /// Its one parameter is its round.
  static starling::messages::model_update update_for(std::uint64_t number) {
    auto parameters = starling::messages::tensor::uninitialised(1);
    parameters.mutate()[0] = static_cast<float>(number);
    return {{number}, {number - 1}, {1}, 0.0, parameters};
  }

  static void open(round& core, std::uint64_t number, const state& in) {
    std::vector<starling::messages::node_id> expected;
    for (std::uint32_t sender = 0; sender < nodes; ++sender) {
      if (expects(number, sender)) expected.push_back({sender});
    }
    core.open({number}, expected, 1, now(in));
  }

  void judge(round& core, state& next) const {
    const auto verdict = core.judge(now(next));
    if (verdict == round::verdict::repair) core.asked(now(next));
    if (verdict == round::verdict::overdue) core.extend(now(next));
    if (verdict != round::verdict::close) return;
    const bool async = policy_.mode == starling::round_mode::asynchronous;
    const std::uint64_t number = core.number().value;
    std::set<std::uint32_t> senders;
    for (const auto& update : core.take()) {
      const auto age = number - static_cast<std::uint64_t>(update.parameters.values()[0]);
      if (!senders.insert(update.sender.value).second) {
        next.violated.emplace_back("OneUpdatePerSender");
      }
      if (age > (async ? policy_.staleness_max : 0)) next.violated.emplace_back("NoStaleUpdate");
      if (!async && !expects(number, update.sender.value)) {
        next.violated.emplace_back("OnlyExpectedSenders");
      }
    }
    if (static_cast<double>(senders.size()) < (async ? 1 : policy_.quorum * (nodes - 1))) {
      next.violated.emplace_back("QuorumToClose");
    }
    ++next.closed;
    open(core, number + 1, next);
  }

  [[nodiscard]] round restored(const state& from) const {
    round core(policy_);
    starling::actors::archive in(from.core);
    in(core);
    if (!in.complete()) std::abort();
    return core;
  }
  static state stored(round& core, state in) {
    starling::actors::archive out;
    out(core);
    in.core = out.take();
    return in;
  }

  starling::round_options policy_;
};

}  // namespace formal

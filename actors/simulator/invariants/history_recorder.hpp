#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/member_observer.hpp"
#include "actors/simulator/invariants/run_history.hpp"

namespace starling::actors {

/// Crashes a node when its n-th message arrives, in whatever state it is then.
struct message_crash {
  messages::node_id node;
  std::uint64_t message = 1;  ///< Counted from 1 over the whole run, without heartbeats.
};

/// Writes the history of one run, and injects the crashes that depend on it.
class history_recorder final : public member_observer {
 public:
  /// A run that exceeds one of these limits counts as one that does not end.
  static constexpr std::uint64_t steps_max = 3'000'000;
  static constexpr std::size_t events_max = 500'000;

  explicit history_recorder(const plan& run, std::vector<message_crash> crashes = {});

  void on_receive(const messages::letter& message) override;
  void on_step(messages::node_id member, const effects& done,
               messages::duration since_start) override;
  void on_crash(messages::node_id member, const std::exception& problem) override;

  /// Has the strategies of `run` record their work and updates, where invariants need them.
  /// This must outlive the run.
  void watch_strategies(plan& run);

  template <class Event>
  void record(Event what) {
    auto& added = history_.events.emplace_back();
    added.what.template emplace<Event>(std::move(what));
    added.at = now_;
    added.host = host_;
  }

  /// The following events happen at this host.
  void at_host(std::size_t host) { host_ = host; }
  /// Whether a limit has been reached; fits `run_settings::interrupt`.
  [[nodiscard]] const std::atomic<bool>& exhausted() const { return exhausted_; }
  [[nodiscard]] run_history& history() { return history_; }

 private:
  run_history history_;
  std::vector<message_crash> crashes_;
  std::vector<std::uint64_t> received_;  ///< By member.
  messages::duration now_{};
  std::uint64_t steps_ = 0;
  std::size_t host_ = 0;
  std::atomic<bool> exhausted_{false};
};

/// A hash of the events, their times, all updates and the final models: 64 hexadecimal digits.
/// Envelopes are left out.
[[nodiscard]] std::string trace_of(const run_history& history);

}  // namespace starling::actors

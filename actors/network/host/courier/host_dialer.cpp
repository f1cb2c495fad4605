#include "actors/network/host/courier/host_dialer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/network/host/wire/retry_delay.hpp"

namespace starling::actors {

void host_dialer::try_later() {
  const auto& shared = *peer_.run;
  const auto seed =
      messages::substream(shared.options.seed, "courier", shared.home->here(), peer_.host);
  peer_.io->wake_after(retry_delay(attempts_++, seed), courier_environment::timer::connect);
}

void host_dialer::postpone() {
  retry_after_ = peer_.io->now() + retry_max;
  peer_.io->wake_after(retry_max, courier_environment::timer::connect);
}

void host_dialer::try_again_now() {
  if (std::exchange(has_hurried_, true)) return;
  retry_after_ = {};
  peer_.io->wake_after(retry_first / 10, courier_environment::timer::connect);
}

void host_dialer::note_failure(const connection_failure& what) {
  count(peer_.totals().failures[what.why]);
  const bool explained = std::ranges::count(told_failure_, true) > 0;
  if (explained && what.why == connection_failure::unreachable) return;
  if (!std::exchange(told_failure_[what.why], true)) peer_.report(what.text);
}

void host_dialer::note_unreached(const std::string& error) {
  constexpr auto starting_for = std::chrono::seconds(3);  // hosts never start at the same moment
  if (!unreached_since_) unreached_since_ = peer_.io->now();
  const auto failure = connection_failure::of_attempt(error);
  if (failure.why != connection_failure::unreachable ||
      peer_.io->now() - *unreached_since_ >= starting_for)
    note_failure(failure);
}

void host_dialer::await_connection() {
  constexpr auto patience = std::chrono::seconds(5);
  if (!unreached_since_) {
    unreached_since_ = peer_.io->now();
    peer_.io->wake_after(patience, courier_environment::timer::connect);
  } else if (peer_.io->now() - *unreached_since_ >= patience) {
    note_failure({connection_failure::unreachable, "has not connected yet"});
  }
}

void host_dialer::connected() {
  has_hurried_ = false;
  attempts_ = 0;
  told_failure_ = {};
  unreached_since_.reset();
  retry_after_ = {};
}

}  // namespace starling::actors

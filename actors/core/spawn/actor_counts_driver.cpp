#include "actors/core/spawn/actor_counts_driver.hpp"

#include <algorithm>
#include <atomic>

namespace starling::actors {

namespace {

using shared_count = std::atomic<std::uint64_t>;
constexpr std::size_t actor_events = static_cast<std::size_t>(actor_event::dropped) + 1;

/// Threads take these in turn, so that they seldom write to the same cache line.
struct alignas(64) count_shard {
  std::array<std::array<shared_count, actor_events>, actor_kinds> counts{};
};
std::array<count_shard, 16> count_shards;
std::atomic<std::size_t> threads_counting = 0;

struct shared_histogram {
  std::array<shared_count, time_histogram::bounds.size() + 1> counts{};
  shared_count microseconds{};  // nanoseconds of a million mailboxes would overflow in days
};
std::array<std::array<shared_histogram, 2>, actor_kinds> sampled_times;
std::atomic<std::size_t> timings = 0;

shared_count& count_in(count_shard& shard, actor_kind kind, actor_event event) {
  return shard.counts[static_cast<std::size_t>(kind)][static_cast<std::size_t>(event)];
}

shared_histogram& histogram_of(actor_kind kind, message_phase phase) {
  return sampled_times[static_cast<std::size_t>(kind)][static_cast<std::size_t>(phase)];
}

time_histogram copy_of(const shared_histogram& shared) {
  time_histogram copy{.seconds = static_cast<double>(shared.microseconds) / 1e6};
  std::ranges::copy(shared.counts, copy.counts.begin());
  return copy;
}

}  // namespace

std::uint64_t count_event(actor_kind kind, actor_event event, std::uint64_t times) {
  thread_local count_shard* own = nullptr;
  if (own == nullptr) own = &count_shards[threads_counting++ % count_shards.size()];
  return count_in(*own, kind, event).fetch_add(times, std::memory_order_relaxed);
}

actor_timing::actor_timing() {
  ++timings;
}

actor_timing::~actor_timing() {
  --timings;
}

bool actor_timing::is_on() {
  return timings.load(std::memory_order_relaxed) > 0;
}

void note_sample(actor_kind kind, message_phase phase, std::chrono::nanoseconds time) {
  const auto& bounds = time_histogram::bounds;
  const auto seconds = std::chrono::duration<double>(time).count();
  auto& histogram = histogram_of(kind, phase);
  ++histogram.counts[static_cast<std::size_t>(std::ranges::lower_bound(bounds, seconds) -
                                              bounds.begin())];
  histogram.microseconds +=
      static_cast<std::uint64_t>(std::chrono::round<std::chrono::microseconds>(time).count());
}

actor_figures figures_of(actor_kind kind) {
  const auto total = [kind](actor_event event) {
    std::uint64_t sum = 0;
    for (auto& shard : count_shards) sum += count_in(shard, kind, event);
    return sum;
  };
  const auto excess = [](std::uint64_t a, std::uint64_t b) { return a - std::min(a, b); };
  // Later events are read first, so that what happens meanwhile cannot make a difference negative.
  const auto ended = total(actor_event::ended);
  const auto spawned = total(actor_event::spawned);
  const auto handled = total(actor_event::handled);
  const auto begun = total(actor_event::begun);
  const auto dropped = total(actor_event::dropped);
  return {.spawned = spawned,
          .running = excess(spawned, ended),
          .failures = total(actor_event::failed),
          .restarts = total(actor_event::restarted),
          .messages = handled,
          .waiting = excess(total(actor_event::arrived), begun + dropped),
          .in_handler = excess(begun, handled),
          .mailbox_time = copy_of(histogram_of(kind, message_phase::mailbox)),
          .handler_time = copy_of(histogram_of(kind, message_phase::handler))};
}

}  // namespace starling::actors

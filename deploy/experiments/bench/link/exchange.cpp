#include "deploy/experiments/bench/link/exchange.hpp"

#include <stdexcept>
#include <utility>

#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {

using std::chrono::steady_clock;

double exchange::round_trip(std::size_t count) {
  {
    const std::scoped_lock lock(mutex_);
    trips_.clear();
    short_left_ = count;
    start_ = steady_clock::now();
  }
  send_short();
  wait([this] { return short_left_ == 0; });
  return median(trips_);
}

double exchange::bytes_per_second(std::size_t count) {
  {
    const std::scoped_lock lock(mutex_);
    answers_ = 0;
  }
  const auto start = steady_clock::now();
  for (std::size_t i = 0; i < count; ++i) {
    wait([this, i] { return answers_ + ahead_max > i; });
    send_long();
  }
  wait([this, count] { return answers_ == count; });
  const std::chrono::duration<double> took = steady_clock::now() - start;
  return static_cast<double>(count * long_bytes_) / took.count();
}

void exchange::wait_ready() {
  wait([this] { return ready_; });
}

void exchange::ready() {
  const std::scoped_lock lock(mutex_);
  ready_ = true;
  changed_.notify_all();
}

void exchange::heard_short() {
  {
    const std::scoped_lock lock(mutex_);
    if (short_left_ == 0) return;
    const auto now = steady_clock::now();
    trips_.push_back(std::chrono::duration<double, std::micro>(now - start_).count());
    start_ = now;
    if (--short_left_ == 0) return changed_.notify_all();
  }
  send_short();
}

void exchange::heard_long() {
  const std::scoped_lock lock(mutex_);
  ++answers_;
  changed_.notify_all();
}

void exchange::fail(std::string why) {
  const std::scoped_lock lock(mutex_);
  broken_ = why.empty() ? "the other side has closed" : std::move(why);
  changed_.notify_all();
}

template <class Done>
void exchange::wait(Done done) {
  constexpr auto patience = std::chrono::seconds(60);
  std::unique_lock lock(mutex_);
  const bool in_time =
      changed_.wait_for(lock, patience, [&] { return done() || !broken_.empty(); });
  if (!broken_.empty()) throw std::runtime_error(broken_);
  if (!in_time) throw std::runtime_error("the other side did not answer in time");
}

}  // namespace starling::deploy

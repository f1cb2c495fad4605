#pragma once

#include <atomic>
#include <limits>
#include <memory>
#include <mutex>
#include <utility>

#include "messages/types/strong.hpp"

namespace starling::actors {

struct handover;

/// Which rounds some member of this process has begun; so that what holds for all members changes
/// between two rounds, for all at once. Safe to use from any thread.
class round_gate {
 public:
  /// A member begins round `r`.
  void begun(messages::round_number r) {
    if (r.value <= begun_.load(std::memory_order_acquire)) return;
    const std::lock_guard lock(changing_);
    if (r.value > begun_.load()) begun_.store(r.value, std::memory_order_release);
  }
  /// Calls `change` with the first round that nobody has begun; nobody begins it before `change`
  /// returns. Returns what `change` does.
  template <class Change>
  auto between_rounds(Change change) {
    const std::lock_guard lock(changing_);
    return change(messages::round_number{begun_.load() + 1});
  }

  /// Within `between_rounds`, at most once: the members end after round `r`, and `next` goes on.
  void end_after(messages::round_number r, std::shared_ptr<handover> next) {
    successor_ = std::move(next);
    last_.store(r.value, std::memory_order_release);
  }
  [[nodiscard]] std::uint64_t last() const { return last_.load(std::memory_order_acquire); }
  /// Null before `end_after`.
  [[nodiscard]] handover* successor() const {
    return last() == unlimited ? nullptr : successor_.get();
  }

 private:
  static constexpr auto unlimited = std::numeric_limits<std::uint64_t>::max();

  std::atomic<std::uint64_t> last_{unlimited};
  std::shared_ptr<handover> successor_;
  std::atomic<std::uint64_t> begun_{0};
  std::mutex changing_;
};

}  // namespace starling::actors

#pragma once

#include <caf/scheduled_actor.hpp>

#include <atomic>
#include <exception>
#include <stdexcept>
#include <string>
#include <utility>

#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {

/// The first exception among actors that are not restarted, for their owner. Any thread may use it.
class first_failure {
 public:
  /// Allocates nothing, because the failure may be a lack of memory.
  void record(std::exception_ptr problem) {
    if (is_claimed_.exchange(true)) return;
    problem_ = std::move(problem);
    has_happened_ = true;
  }

  [[nodiscard]] bool has_happened() const { return has_happened_; }

  void rethrow_if_any() const {
    if (has_happened_) std::rethrow_exception(problem_);
  }

  /// Throws std::runtime_error instead, which names `owner`, such as "the site".
  void throw_if_any(const char* owner) const try {
    rethrow_if_any();
  } catch (const std::exception& error) {
    throw std::runtime_error(owner + (" has failed: " + optimizers::failure_text(error)));
  }

 private:
  std::atomic<bool> is_claimed_ = false;
  std::atomic<bool> has_happened_ = false;
  std::exception_ptr problem_;
};

/// For an actor's constructor: an exception ends the actor, and goes to its owner.
/// `to` must live as long as the actor handles messages.
inline void escalate_exceptions(caf::scheduled_actor& self, first_failure& to) {
  self.set_exception_handler([&to](std::exception_ptr& problem) -> caf::error {
    to.record(problem);
    return caf::sec::runtime_error;
  });
}

}  // namespace starling::actors

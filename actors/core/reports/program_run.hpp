#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <utility>

#include "actors/core/reports/effects.hpp"
#include "actors/core/reports/run_result.hpp"
#include "messages/types/time.hpp"

// What a swarm's actors know of a federated program. actors/program implements it, and may be left
// out of a build.

namespace starling::actors {

struct plan;
class spending_account;

/// The core of a member that runs one part of a program.
class program_member {
 public:
  virtual ~program_member() = default;

  virtual void start(messages::time_point now, effects& out) = 0;
  virtual void hear(const messages::letter& what, messages::time_point now, effects& out) = 0;
  virtual void wake(messages::time_point now, effects& out) = 0;
  [[nodiscard]] virtual std::optional<messages::time_point> next_deadline() const = 0;
};

/// One run of a program in this process. Thread-safe.
class program_run {
 public:
  virtual ~program_run() = default;

  /// `incarnation` counts the member's restarts.
  [[nodiscard]] virtual std::unique_ptr<program_member> make_member(
      messages::node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation) = 0;
  /// The host has left the run and will not return.
  virtual void host_left(std::size_t host) = 0;
  /// The checkpoint of this round has been written, or the attempt has failed.
  virtual void checkpoint_done(messages::round_number round) = 0;
  /// What this host signs of its privacy spending, and keeps of the others'. Null in a federation.
  [[nodiscard]] virtual spending_account* signing_account() = 0;
  /// Adds the outcome. A program that has not finished has not succeeded.
  virtual void complete(run_result& result) const = 0;
};

/// A `program_member` as a value, which is how `member_actor` holds its core.
class program_core {
 public:
  explicit program_core(std::unique_ptr<program_member> member) : member_(std::move(member)) {}

  void start(messages::time_point now, effects& out) { member_->start(now, out); }
  void hear(const messages::letter& what, messages::time_point now, effects& out) {
    member_->hear(what, now, out);
  }
  void wake(messages::time_point now, effects& out) { member_->wake(now, out); }
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const {
    return member_->next_deadline();
  }

 private:
  std::unique_ptr<program_member> member_;
};

}  // namespace starling::actors

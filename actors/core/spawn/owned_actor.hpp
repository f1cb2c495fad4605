#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <memory>
#include <string>

#include <caf/error.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/scheduled_actor.hpp>

#include "actors/core/spawn/actor_kind.hpp"

namespace starling::actors {

class actor_owner;

enum class on_failure : unsigned char {
  /// It exits with the cause. The actor that monitors it starts another, within its own limit.
  restart,
  escalate,  ///< See `escalation`.
};

enum class actor_start : unsigned char {
  at_once,
  with_first_message,
  on_own_thread,  ///< At once; for an actor that may block.
};

/// As a child specification of Erlang/OTP.
struct child_spec {
  actor_kind kind;
  on_failure policy = on_failure::escalate;
  actor_start start = actor_start::at_once;
};

/// For a user, of any exception.
std::string failure_text(const std::exception_ptr& problem);

/// For tests and rehearsals: the `nth` message that actors of this kind take from now on throws.
void plant_actor_fault(actor_kind kind, std::uint64_t nth = 1);

/// CAF notes a system in each thread that spawns in it, and that system cannot end before the note
/// is gone. The note also costs each message a lock, for a log that Debian's CAF does not write.
void forget_actor_system();

/// What every actor has for its owner and for the metrics. Only `supervised` uses it.
class owned_actor {
 public:
  owned_actor(caf::scheduled_actor& self, actor_owner& owner, child_spec spec);
  ~owned_actor();
  owned_actor(const owned_actor&) = delete;
  owned_actor& operator=(const owned_actor&) = delete;

  void launch(caf::execution_unit* unit, bool hide);
  void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* unit);
  /// Returns the reason to exit with.
  caf::error fail(const std::exception_ptr& problem) noexcept;
  /// Before and after CAF tells those who monitor the actor.
  void note_exit(const caf::error& reason) noexcept;
  void leave() noexcept;

  /// The handling of one message.
  class turn {
   public:
    /// `message`: null if it has bypassed the mailbox.
    turn(owned_actor& child, const caf::mailbox_element* message);
    ~turn();
    turn(const turn&) = delete;
    turn& operator=(const turn&) = delete;

    void throw_if_planted() const;

   private:
    actor_kind kind_;
    std::chrono::steady_clock::time_point began_{};  ///< Only of a sample.
  };

 private:
  friend class actor_owner;

  /// Null while the last reference is being released.
  [[nodiscard]] caf::strong_actor_ptr handle() const;
  void drop_waiting() noexcept;

  caf::scheduled_actor* self_;
  std::shared_ptr<actor_owner> owner_;
  caf::execution_unit* inbox_ = nullptr;  ///< Null: the scheduler runs it.
  owned_actor* previous_ = nullptr;
  owned_actor* next_ = nullptr;
  std::atomic<std::uint32_t> waiting_ = 0;
  actor_kind kind_;
  on_failure policy_ : 1;
  bool is_lazy_ : 1;
  bool has_failed_ = false;
  bool is_asked_to_end_ = false;  ///< Under the owner's lock.
};

/// A message that every actor ignores. `held` lives until it has been handled or dropped.
caf::mailbox_element_ptr make_probe(std::shared_ptr<void> held);

}  // namespace starling::actors

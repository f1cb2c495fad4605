#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <vector>

#include <caf/actor_control_block.hpp>

#include "actors/core/spawn/actor_kind.hpp"
#include "messages/threads/first_failure.hpp"
#include "messages/types/attributed_error.hpp"

namespace caf::scheduler {
class test_coordinator;
}

namespace starling::actors {

class owned_actor;
class worker_pool;

/// What an owner does about an actor that has failed and is not restarted.
enum class escalation : unsigned char {
  /// Its other actors go on until its thread, which polls `has_failed`, ends them and throws.
  fail_run,
  /// Its other actors end, and later calls throw. Only a program that has called
  /// `on_process_failure` also exits.
  end_process,
};

/// What `throw_if_failed` throws, unless the exception may be the application's own.
struct actor_failure : attributed_error<std::runtime_error> {
  actor_failure(actor_kind failed, attribution why, const std::string& text)
      : attributed_error(std::move(why), text), kind(failed) {}
  actor_kind kind;
};

/// For a program's `main`, before any actor exists. `handler` gets the failure on any thread.
void on_process_failure(void (*handler)(const std::exception_ptr&));

class actor_owner;
struct owner_options {
  const char* name = "";  ///< For messages, such as "the site".
  escalation escalates = escalation::fail_run;
  std::shared_ptr<worker_pool> pool{};    ///< Runs its actors in place of the scheduler.
  std::shared_ptr<actor_owner> parent{};  ///< Fails with it.
  /// Called once, on the failed actor's thread, so before `wait_for_actors` returns.
  std::function<void(actor_owner&)> on_failure{};
};

/// An inner node of the supervision tree: it knows the actors that were spawned for it, takes their
/// failures, ends them and waits for them. Any thread may use it.
class actor_owner : public std::enable_shared_from_this<actor_owner> {
 public:
  actor_owner(caf::actor_system& system, owner_options options);
  ~actor_owner();

  [[nodiscard]] caf::actor_system& system() const { return *system_; }
  [[nodiscard]] const owner_options& options() const { return options_; }

  /// Sends each actor an exit message, also those that are spawned later.
  /// `except`: a kind that follows the others by itself, after it has handled their last messages.
  void ask_to_end(std::optional<actor_kind> except = {});
  [[nodiscard]] bool is_ending() const { return is_ending_; }
  /// Until all have ended, with their threads. No actor may call it. On virtual time, it runs them.
  void wait_for_actors();

  void fail(const std::exception_ptr& problem, actor_kind where) noexcept;
  [[nodiscard]] bool has_failed() const;
  void throw_if_failed() const;

  struct probed_actor {
    caf::strong_actor_ptr actor;
    actor_kind kind;
  };
  /// For the health check. None on virtual time, where a message would change the trace.
  [[nodiscard]] std::vector<probed_actor> probed_actors();
  /// Those that have, or had, an actor that the health check asks.
  static std::vector<std::shared_ptr<actor_owner>> all_probed();

 private:
  friend class owned_actor;
  using pool_list = std::list<worker_pool>;

  worker_pool& start_own_thread();
  void adopt(owned_actor& child);
  void release(owned_actor& child) noexcept;
  void join_finished_threads();

  caf::actor_system* system_;
  const owner_options options_;
  caf::scheduler::test_coordinator* virtual_time_;
  messages::first_failure failure_;
  std::atomic<bool> is_ending_ = false;

  std::mutex mutex_;  ///< For what follows, and for the children's links.
  std::condition_variable all_ended_;
  owned_actor* first_ = nullptr;  ///< The probed actors precede the others.
  owned_actor* last_ = nullptr;
  bool is_listed_ = false;
  std::unique_ptr<pool_list> own_threads_;
  std::unique_ptr<pool_list> finished_threads_;
};

/// An owner whose actors end with this object. Declare it after all that they refer to.
class scoped_owner {
 public:
  scoped_owner(caf::actor_system& system, owner_options options);
  scoped_owner(const scoped_owner&) = delete;
  scoped_owner& operator=(const scoped_owner&) = delete;
  ~scoped_owner() { end_actors(); }

  void end_actors() const;

  actor_owner& operator*() const { return *owner_; }
  actor_owner* operator->() const { return owner_.get(); }

 private:
  std::shared_ptr<actor_owner> owner_;
};

}  // namespace starling::actors

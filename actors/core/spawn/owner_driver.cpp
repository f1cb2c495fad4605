#include "actors/core/spawn/owner_driver.hpp"

#include <caf/actor_system.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/send.hpp>

#include "actors/core/spawn/owned_actor.hpp"
#include "actors/core/spawn/worker_pool_actor.hpp"

namespace starling::actors {

namespace {

void (*process_failure_handler)(const std::exception_ptr&) = nullptr;

struct owner_list {
  std::mutex mutex;
  std::vector<std::weak_ptr<actor_owner>> all;
};

/// Never destroyed: a server's thread may still ask while the process exits.
owner_list& probed_owners() {
  static auto* list = new owner_list;
  return *list;
}

/// Without memory for a text, the exception stays as it is.
std::exception_ptr described(const std::exception_ptr& problem, actor_kind where,
                             const char* owner) noexcept try {
  const auto& traits = traits_of(where);
  if (traits.runs_user_code) return problem;
  attribution origin;
  try {
    std::rethrow_exception(problem);
  } catch (const std::exception& error) {
    origin = attribution_of(error);
  } catch (...) {
    origin = {};
  }
  return std::make_exception_ptr(actor_failure(where, std::move(origin),
                                               owner + (" has failed: " + failure_text(problem)) +
                                                   " (in its " + std::string(traits.name) +
                                                   " actor)"));
} catch (const std::bad_alloc&) {
  return problem;
}

void send_exit_to(const caf::strong_actor_ptr& actor) {
  caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
}

}  // namespace

void on_process_failure(void (*handler)(const std::exception_ptr&)) {
  process_failure_handler = handler;
}

actor_owner::actor_owner(caf::actor_system& system, owner_options options)
    : system_(&system),
      options_(std::move(options)),
      virtual_time_(dynamic_cast<caf::scheduler::test_coordinator*>(&system.scheduler())),
      own_threads_(std::make_unique<pool_list>()),
      finished_threads_(std::make_unique<pool_list>()) {}

actor_owner::~actor_owner() = default;

void actor_owner::ask_to_end(std::optional<actor_kind> except) {
  std::vector<caf::strong_actor_ptr> asked;  // a last reference must not end under the lock
  {
    const std::scoped_lock lock(mutex_);
    is_ending_ = true;
    for (auto* child = first_; child != nullptr; child = child->next_) {
      if (child->is_asked_to_end_ || child->kind_ == except) continue;
      asked.emplace_back() = child->handle();
      child->is_asked_to_end_ = true;
    }
  }
  for (auto& actor : asked) {
    if (actor) send_exit_to(std::exchange(actor, nullptr));
  }
}

void actor_owner::wait_for_actors() {
  if (virtual_time_ != nullptr) {
    virtual_time_->run();
  } else {
    std::unique_lock lock(mutex_);
    all_ended_.wait(lock, [this] { return first_ == nullptr; });
  }
  join_finished_threads();
}

void actor_owner::fail(const std::exception_ptr& problem, actor_kind where) noexcept try {
  const auto failure = described(problem, where, options_.name);
  if (!failure_.record(failure)) return;
  if (options_.parent) options_.parent->failure_.record(failure);
  const bool ends_process = options_.escalates == escalation::end_process;
  if (ends_process && process_failure_handler != nullptr) process_failure_handler(failure);
  if (options_.on_failure) options_.on_failure(*this);
  if (ends_process) ask_to_end();
} catch (const std::bad_alloc&) {
  return;  // the failure is recorded, and the actors end with their owner
}

bool actor_owner::has_failed() const {
  return failure_.has_happened() || (options_.pool && options_.pool->failure().has_happened());
}

void actor_owner::throw_if_failed() const {
  failure_.rethrow_if_any();
  if (options_.pool) options_.pool->failure().rethrow_if_any();
}

std::vector<actor_owner::probed_actor> actor_owner::probed_actors() {
  std::vector<probed_actor> all;
  const std::scoped_lock lock(mutex_);
  if (virtual_time_ != nullptr || is_ending_) return all;
  for (auto* one = first_; one != nullptr && traits_of(one->kind_).is_probed; one = one->next_) {
    all.emplace_back() = {one->handle(), one->kind_};
    if (!all.back().actor) all.pop_back();
  }
  return all;
}

std::vector<std::shared_ptr<actor_owner>> actor_owner::all_probed() {
  std::vector<std::shared_ptr<actor_owner>> living;
  auto& list = probed_owners();
  const std::scoped_lock lock(list.mutex);
  for (const auto& listed : list.all) {
    if (auto owner = listed.lock()) living.push_back(std::move(owner));
  }
  return living;
}

worker_pool& actor_owner::start_own_thread() {
  join_finished_threads();
  const std::scoped_lock lock(mutex_);
  return own_threads_->emplace_back(*system_, 1);
}

void actor_owner::adopt(owned_actor& child) {
  const bool is_probed = traits_of(child.kind_).is_probed;
  std::unique_lock lock(mutex_);
  if (is_probed) {
    child.next_ = first_;
  } else {
    child.previous_ = last_;
  }
  (child.previous_ != nullptr ? child.previous_->next_ : first_) = &child;
  (child.next_ != nullptr ? child.next_->previous_ : last_) = &child;
  const bool is_late = child.is_asked_to_end_ = is_ending_;
  const bool is_first_probed = is_probed && !std::exchange(is_listed_, true);
  lock.unlock();
  if (is_late) send_exit_to(child.handle());
  if (!is_first_probed) return;
  auto& list = probed_owners();
  const std::scoped_lock list_lock(list.mutex);
  std::erase_if(list.all, [](const auto& listed) { return listed.expired(); });
  list.all.push_back(weak_from_this());
}

void actor_owner::release(owned_actor& child) noexcept {
  const std::scoped_lock lock(mutex_);
  (child.previous_ != nullptr ? child.previous_->next_ : first_) = child.next_;
  (child.next_ != nullptr ? child.next_->previous_ : last_) = child.previous_;
  for (auto thread = own_threads_->begin(); thread != own_threads_->end(); ++thread) {
    if (thread->inbox() != child.inbox_) continue;
    thread->finish();
    finished_threads_->splice(finished_threads_->end(), *own_threads_, thread);
    break;
  }
  if (first_ == nullptr) all_ended_.notify_all();
}

void actor_owner::join_finished_threads() {
  pool_list finished;  // joined after the lock is released
  const std::scoped_lock lock(mutex_);
  finished.swap(*finished_threads_);
}

scoped_owner::scoped_owner(caf::actor_system& system, owner_options options)
    : owner_(std::make_shared<actor_owner>(system, std::move(options))) {}

void scoped_owner::end_actors() const {
  owner_->ask_to_end();
  owner_->wait_for_actors();
}

}  // namespace starling::actors

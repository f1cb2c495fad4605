#include "actors/knowledge/agent/graph_watchers_driver.hpp"

#include <algorithm>
#include <utility>

#include "messages/threads/thread_driver.hpp"

namespace starling::knowledge {

namespace {

thread_local const graph_watchers* watchers_of_thread = nullptr;

}  // namespace

graph_watch graph_watchers::add(std::string name, bool is_prefix, graph_callback callback) {
  if (!callback) throw agent_error(fault::invalid, "a watch needs a callback");
  auto shared = std::make_shared<const graph_callback>(std::move(callback));
  std::unique_lock lock(mutex_);
  const auto number = ++last_number_;
  watchers_.emplace(number, watcher{std::move(name), is_prefix, std::move(shared)});
  const auto skip_changes = [this](const std::exception_ptr& problem) {
    std::unique_lock held(mutex_);
    running_ = 0;
    changed_.notify_all();
    held.unlock();
    log_(std::string("warning: a graph callback has failed: ") + messages::text_of(problem));
    return messages::after_failure::restart;
  };
  if (!stopped_ && !thread_.joinable())
    thread_ = messages::start_thread(skip_changes, [this] { run(); });
  lock.unlock();
  return {this, [self = shared_from_this(), number](void*) { self->remove(number); }};
}

void graph_watchers::remove(std::uint64_t number) {
  std::unique_lock lock(mutex_);
  const auto removed = watchers_.extract(number);
  if (!is_in_callback()) changed_.wait(lock, [&] { return running_ != number; });
  lock.unlock();  // what the callback has captured may hold other watches
}

void graph_watchers::publish(const std::vector<field_entry>& changes) {
  const std::scoped_lock lock(mutex_);
  for (auto& entry : watchers_) {
    auto& one = entry.second;
    for (const auto& change : changes) {
      if (one.is_prefix ? change.node.starts_with(one.name) : change.node == one.name)
        one.pending.insert_or_assign({change.node, change.field}, change);
    }
  }
  changed_.notify_all();
}

bool graph_watchers::is_in_callback() const {
  return watchers_of_thread == this;
}

void graph_watchers::run() {
  watchers_of_thread = this;
  const auto has_pending = [](const auto& entry) { return !entry.second.pending.empty(); };
  std::unique_lock lock(mutex_);
  for (std::uint64_t last = 0; !stopped_;) {
    // In turns, so that a busy watch does not starve the others.
    auto next = std::find_if(watchers_.upper_bound(last), watchers_.end(), has_pending);
    if (next == watchers_.end()) next = std::ranges::find_if(watchers_, has_pending);
    if (next == watchers_.end()) {
      changed_.wait(lock);
      continue;
    }
    running_ = last = next->first;
    auto callback = next->second.callback;
    std::vector<field_entry> changes;
    for (auto& entry : std::exchange(next->second.pending, {}))
      changes.push_back(std::move(entry.second));
    lock.unlock();
    try {
      (*callback)(changes);
    } catch (const std::exception& problem) {
      log_(std::string("warning: a graph callback has failed: ") + problem.what());
    }
    callback.reset();
    lock.lock();
    running_ = 0;
    changed_.notify_all();
  }
}

void graph_watchers::stop() {
  std::unique_lock lock(mutex_);
  stopped_ = true;
  auto thread = std::move(thread_);
  changed_.notify_all();
  lock.unlock();
  if (thread.joinable()) thread.join();
}

}  // namespace starling::knowledge

#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "actors/knowledge/agent/agent_driver.hpp"

namespace starling::knowledge {

/// Calls graph callbacks on one thread, which starts with the first. Any thread may use it.
///
/// Limits: a slow callback holds at most one pending value for each field.
class graph_watchers : public std::enable_shared_from_this<graph_watchers> {
 public:
  /// `log` hears of exceptions that leave a callback.
  explicit graph_watchers(std::function<void(const std::string&)> log) : log_(std::move(log)) {}

  /// Watches the node `name`, or with `is_prefix` all whose names begin with it.
  graph_watch add(std::string name, bool is_prefix, graph_callback callback);
  /// Does not wait for callbacks.
  void publish(const std::vector<field_entry>& changes);
  [[nodiscard]] bool is_in_callback() const;
  /// Waits for a running callback, and drops what is pending. It must precede destruction.
  void stop();

 private:
  struct watcher {
    std::string name;
    bool is_prefix = false;
    std::shared_ptr<const graph_callback> callback;
    std::map<std::pair<std::string, std::string>, field_entry> pending{};
  };

  void remove(std::uint64_t number);
  void run();

  const std::function<void(const std::string&)> log_;
  std::mutex mutex_;  ///< Of the members below.
  std::condition_variable changed_;
  std::map<std::uint64_t, watcher> watchers_;
  std::uint64_t last_number_ = 0;
  std::uint64_t running_ = 0;  ///< The watcher whose callback runs, or 0.
  bool stopped_ = false;
  std::jthread thread_;
};

}  // namespace starling::knowledge

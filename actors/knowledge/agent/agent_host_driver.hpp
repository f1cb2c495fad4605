#pragma once

#include <atomic>
#include <shared_mutex>

#include "actors/knowledge/agent/agent_setup_driver.hpp"
#include "actors/knowledge/agent/graph_watchers_driver.hpp"

namespace starling::knowledge {

/// An agent's actors and connections. Any thread may use it; failures throw `agent_error`.
struct agent_state {
  agent_state(const agent_options& options, bool is_coordinator);
  agent_state(const agent_state&) = delete;
  agent_state& operator=(const agent_state&) = delete;
  ~agent_state();

  /// Runs `function(core, now)` on the actor, and returns its result or throws its exception.
  template <class Function>
  auto call(const Function& function) {
    using result = std::invoke_result_t<Function, agent_core&, actors::peer_time>;
    if constexpr (std::is_void_v<result>) {
      run(function);
    } else {
      result value{};
      run([&](agent_core& core, actors::peer_time now) { value = function(core, now); });
      return value;
    }
  }

  void connect(const std::string& url, const agent_options& options);
  std::string listen(const std::string& address, const std::filesystem::path& certificate,
                     const std::filesystem::path& tls_key);
  transports::channel_events accept(std::unique_ptr<transports::channel> channel);
  void close();

  struct connection_status {
    bool dials = false;
    bool gave_up = false;
    std::string problem;
    bool is_banned = false;
  };
  [[nodiscard]] connection_status connection() const;

  author_id id;
  std::string role;
  bool has_folder = false;
  std::atomic<std::uint64_t> writes = 0;
  std::atomic<std::uint64_t> settled_writes = 0;  ///< Those that `close` need not wait for.
  actors::peer_options peer;
  memory_embedders embedders;
  std::string ticket;
  const std::function<void(const std::string&)> log;
  const std::shared_ptr<graph_watchers> watchers;

 private:
  struct running;

  void run(const std::function<void(agent_core&, actors::peer_time)>& function);
  std::shared_lock<std::shared_mutex> lock_open();

  std::atomic<bool> closed_ = false;
  std::mutex close_mutex_;           ///< Held throughout `close`.
  mutable std::mutex status_mutex_;  ///< Of `status_`.
  connection_status status_;
  std::shared_mutex running_mutex_;  ///< Of the pointer below, which is null once it is closed.
  std::unique_ptr<running> running_;
};

}  // namespace starling::knowledge

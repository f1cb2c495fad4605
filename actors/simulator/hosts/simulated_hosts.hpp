#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "actors/simulator/hosts/simulated_envelopes.hpp"
#include "actors/simulator/hosts/simulated_process.hpp"

namespace starling::actors {

/// The hosts of a swarm on virtual time, and the connections between them. As with TCP, a
/// connection delivers in order, holds back what cannot pass, and is given up after a silence.
class simulated_hosts final : public process_environment {
 public:
  static constexpr auto latency = std::chrono::milliseconds(1);
  /// How often a process sends heartbeats, and tries to make the connections that it lacks.
  static constexpr auto tick_interval = std::chrono::milliseconds(500);

  /// Makes the plan of one process, with its `home`. `resumed` is null for a fresh start.
  using plan_factory =
      std::function<plan(std::size_t host, std::shared_ptr<const checkpoint> resumed)>;
  struct network_options {
    bool envelopes = true;  ///< False: messages are neither encoded nor encrypted, which is faster.
    double replay_rate = 0;  ///< The probability that a copy of an envelope arrives again later.
  };

  /// Starts every host of the recorder's swarm. `recorder` must outlive this.
  simulated_hosts(plan_factory plans, network_options network, history_recorder& recorder);

  /// Lets time pass until `done` holds. False: it did not within `limit`.
  bool run_until(const std::function<bool()>& done, messages::duration limit);
  void run_for(messages::duration time);

  void suspend(std::size_t host) { hosts_[host].asleep = true; }
  void wake(std::size_t host);
  void kill(std::size_t host) override;
  /// Starts a new process for a host that has none, from its last checkpoint if `resume` is set.
  /// Throws: what the plan factory throws; the host then stays down.
  void restart(std::size_t host, bool resume);
  /// Until `heal`, nothing passes between this host and any other.
  void cut(std::size_t host) { hosts_[host].cut = true; }
  void heal(std::size_t host);

  [[nodiscard]] bool running(std::size_t host) const { return hosts_[host].running; }
  [[nodiscard]] bool any_running() const;
  /// Its present process, or its last.
  [[nodiscard]] simulated_process& process(std::size_t host) { return *hosts_[host].process; }

  [[nodiscard]] messages::time_point now() const override { return now_; }
  void schedule(std::size_t host, messages::time_point when, std::function<void()> what) override;
  void send(std::size_t from, std::size_t to, const messages::dispatch& what) override;

 private:
  using action = std::function<void()>;
  /// One end of a connection.
  struct socket {
    std::uint64_t connection = 0;  ///< Its number; 0: closed.
    messages::time_point heard{};
  };
  struct machine {
    std::unique_ptr<simulated_process> process;
    std::uint64_t starts = 0;
    bool running = false;
    bool asleep = false;
    bool cut = false;
    std::vector<socket> sockets;   ///< By the other host.
    std::vector<action> deferred;  ///< While it sleeps.
  };
  struct segment {
    std::size_t from = 0;
    std::size_t to = 0;
    std::uint64_t connection = 0;
    action on_arrival;
  };
  struct frame {
    std::size_t from = 0;
    std::size_t to = 0;
    std::uint64_t connection = 0;
    std::uint64_t number = 0;
    messages::shared_bytes bytes;
  };

  void start(std::size_t host, std::shared_ptr<const checkpoint> resumed);
  void at(messages::time_point when, action what);
  void tick(std::size_t host);
  void connect(std::size_t a, std::size_t b);
  void close(std::size_t host, std::size_t other);
  void transmit(std::size_t from, std::size_t to, action on_arrival);
  void forward(segment next);
  void open(const frame& arrived, bool original);

  plan_factory plans_;
  network_options network_;
  history_recorder* recorder_;
  std::optional<simulated_envelopes> envelopes_;
  messages::random_source random_;
  std::vector<machine> hosts_;
  std::multimap<messages::time_point, action> events_;  ///< Equal times keep their order.
  std::vector<segment> held_back_;
  messages::time_point now_{};
  std::uint64_t connections_ = 0;
  std::uint64_t frames_ = 0;
};

}  // namespace starling::actors

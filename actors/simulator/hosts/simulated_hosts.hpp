#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "actors/simulator/hosts/simulated_process.hpp"

namespace starling::actors {

/// The hosts of a swarm on virtual time, and the connections between them. As with TCP, a
/// connection delivers in order, holds back what cannot pass, and is given up after a silence.
class simulated_hosts {
 public:
  /// Makes the plan of one process, with its `home`. `resumed` is null for a fresh start.
  using plan_factory =
      std::function<plan(std::size_t host, std::shared_ptr<const checkpoint> resumed)>;
  struct network_options {
    std::vector<host_site> sites{};  ///< By host; those that are missing have the defaults.
    bool audit_logs = false;
    double replay_rate = 0;  ///< The probability that a copy of an envelope arrives again later.
    std::shared_ptr<const host_lists> lists{};  ///< That all machines have at first.
    std::size_t spare_machines = 0;             ///< For hosts that are added later.
  };

  /// Starts every host of the recorder's swarm. `recorder` must outlive this.
  simulated_hosts(plan_factory plans, network_options network, history_recorder& recorder);

  /// Lets time pass until `done` holds. False: it did not within `limit`.
  bool run_until(const std::function<bool()>& done, messages::duration limit);
  void run_for(messages::duration time);

  void suspend(std::size_t host) { hosts_[host].asleep = true; }
  void wake(std::size_t host);
  void kill(std::size_t host);
  /// Starts a new process for a host that has none, from its last checkpoint if `resume` is set.
  /// Throws: what the plan factory throws; the host then stays down.
  void restart(std::size_t host, bool resume);
  /// Likewise, on another machine: without a checkpoint, a log, or a list that it has run.
  void start_new_machine(std::size_t host);
  /// The process of `host` has ended for a new list, and starts again if that names it.
  void change_list(std::size_t host);
  /// Until `heal`, nothing passes between this host and any other.
  void cut(std::size_t host) { hosts_[host].cut = true; }
  void heal(std::size_t host);

  [[nodiscard]] bool running(std::size_t host) const { return hosts_[host].running; }
  [[nodiscard]] bool any_running() const;
  /// Its present process, or its last.
  [[nodiscard]] simulated_process& process(std::size_t host) { return *hosts_[host].process; }

  [[nodiscard]] messages::time_point now() const { return now_; }
  /// Calls `what` later, unless the present process of `host` has ended by then.
  void schedule(std::size_t host, messages::time_point when, std::function<void()> what);
  [[nodiscard]] simulated_machine& machine(std::size_t host) { return hosts_[host].machine; }

  // For the couriers.
  messages::agreement_seed fresh_seed() {
    return drawn_key_seed<messages::agreement_seed>(random_);
  }
  void dial(std::size_t from, std::size_t to);
  /// None: the end of the connection.
  void transmit(connection_id on, std::optional<messages::host_frame> what);
  void close(connection_id which);

 private:
  using action = std::function<void()>;
  /// One end of a connection. The id of the other end differs in the lowest bit.
  struct socket {
    std::size_t host = 0;
    std::size_t other = 0;
    messages::time_point heard{};
    messages::time_point busy_until{};
    std::deque<std::pair<messages::time_point, std::optional<messages::host_frame>>> arriving{};
    bool between_frames = false;
  };
  struct host_state {
    simulated_machine machine;
    std::unique_ptr<simulated_process> process;
    std::uint64_t starts = 0;
    bool running = false;
    bool restarts = false;  ///< It is between two lists of hosts.
    bool asleep = false;
    bool cut = false;

    std::vector<action> deferred;  ///< While it sleeps.
  };

  void start(std::size_t host, std::shared_ptr<const checkpoint> resumed);
  void at(messages::time_point when, action what);
  void tick(std::size_t host);
  [[nodiscard]] bool reaches(std::size_t from, std::size_t to) const;
  void drain(connection_id which);
  void take_parcel(connection_id on, const messages::parcel& piece);
  void open(connection_id on, const messages::parcel& whole, run_history::envelope what);

  plan_factory plans_;
  network_options network_;
  history_recorder* recorder_;

  messages::random_source random_;
  std::vector<host_state> hosts_;
  std::multimap<messages::time_point, action> events_;  ///< Equal times keep their order.
  std::map<connection_id, socket> sockets_;
  messages::time_point now_{};
  std::uint64_t connections_ = 0;
  std::uint64_t frames_ = 0;
};

}  // namespace starling::actors

#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/node/leaf.hpp"
#include "actors/core/node/node.hpp"
#include "actors/core/supervisor/restart_policy.hpp"
#include "actors/core/swarm/monitor/progress.hpp"
#include "actors/network/host/muster.hpp"
#include "actors/simulator/invariants/history_recorder.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

/// The clock and the network of simulated processes.
class process_environment {
 public:
  virtual ~process_environment() = default;

  [[nodiscard]] virtual messages::time_point now() const = 0;
  /// Calls `what` later, unless the present process of `host` has ended by then.
  virtual void schedule(std::size_t host, messages::time_point when,
                        std::function<void()> what) = 0;
  /// The message is lost where the two hosts have no connection.
  virtual void send(std::size_t from, std::size_t to, const messages::dispatch& what) = 0;
  /// The process of `host` ends, and its connections close.
  virtual void kill(std::size_t host) = 0;
};

/// One process of `starling node`: the real cores of its members, monitor, supervisor and muster.
/// It stands in for their actors, which cannot run on virtual time on a host.
class simulated_process {
 public:
  /// `run` needs its `home`. `environment` and `recorder` must outlive the process.
  simulated_process(plan run, process_environment& environment, history_recorder& recorder);

  void connected(std::size_t host);
  void disconnected(std::size_t host);
  void receive(std::size_t host, const messages::dispatch& what);
  /// As Ctrl-C does.
  void interrupt();

  /// The last round that has closed here.
  [[nodiscard]] std::uint64_t round() const { return round_; }
  [[nodiscard]] bool has_succeeded() const { return exited_ && result_ && result_->succeeded(); }
  [[nodiscard]] const attendance& others() const { return others_; }
  /// What it has printed about other hosts.
  [[nodiscard]] const std::vector<std::string>& notices() const { return notices_; }
  /// The last that it has written; null: none.
  [[nodiscard]] std::shared_ptr<const checkpoint> last_checkpoint() const { return checkpoint_; }

 private:
  using member_core = std::variant<node, leaf, aggregator>;
  struct local_member {
    std::unique_ptr<member_core> core{};
    bool started = false;
    std::optional<messages::time_point> armed{};
    std::map<std::size_t, transports::emulated_link> links{};  ///< By slot.
  };

  // The members: simulated_members.cpp.
  void spawn_all(std::size_t incarnation);
  void spawn(messages::node_id id, std::size_t incarnation);
  void wake_all();
  void wake(messages::node_id id);
  void deliver(const messages::letter& message);
  template <class Step>
  void step(messages::node_id id, const Step& run);
  void crashed(messages::node_id id, const std::exception& problem);
  void send(const effects::outgoing& outgoing);

  void tell_monitor(host_event event);
  void post(host_message message);
  /// Sends a posting to all other hosts; false: it was seen before.
  bool pass_on(const messages::posting& posted);
  void publish(std::vector<round_report> closed);
  void carry_out(const muster::effects& todo);
  void note(const attendance::notices& news);
  void arm();
  void exit_if_over();
  void schedule(messages::time_point when, std::function<void()> action);
  [[nodiscard]] messages::time_point now() const { return environment_->now(); }

  process_environment* environment_;
  history_recorder* recorder_;
  std::shared_ptr<const plan> plan_;
  std::size_t host_;
  muster muster_;
  attendance others_;
  progress progress_;
  restart_policy restarts_;
  std::map<messages::node_id, local_member> members_;
  std::optional<messages::time_point> armed_;  ///< For the muster, the attendance and the monitor.
  std::optional<run_result> result_;
  std::map<std::size_t, std::uint64_t> last_postings_;  ///< By their first host.
  bool exited_ = false;
  std::uint64_t round_;
  std::vector<std::string> notices_;
  std::shared_ptr<const checkpoint> checkpoint_;
};

}  // namespace starling::actors

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/external/work_signal_driver.hpp"
#include "actors/core/swarm/monitor/progress.hpp"
#include "actors/network/host/courier/courier.hpp"
#include "actors/network/host/host_session.hpp"
#include "actors/simulator/hosts/simulated_machine.hpp"
#include "actors/simulator/hosts/simulated_members.hpp"

namespace starling::actors {

class simulated_hosts;

/// One process of `starling node`, with the real cores of its members, monitor, session, couriers
/// and audit log. It stands in for their actors and threads.
class simulated_process final : public session_environment {
 public:
  /// `run` needs its `home`. `world` and `recorder` must outlive the process.
  simulated_process(plan run, simulated_hosts& world, history_recorder& recorder);
  ~simulated_process() override;

  [[nodiscard]] courier& courier_to(std::size_t host);
  [[nodiscard]] bool knows(std::size_t host) const { return couriers_.contains(host); }
  [[nodiscard]] std::size_t hosts_linked() const { return couriers_.size(); }
  [[nodiscard]] const std::string& peer() const { return plan_->options.hosts.list[host_].peer; }
  void schedule(messages::time_point when, std::function<void()> action);
  void report(const member_report& what);
  void report_gone(messages::node_id member, const std::string& why) {
    publish(progress_.gone(member, why, now()));
  }
  [[nodiscard]] messages::time_point now() const override;
  void to_courier(std::size_t host, courier_order order) override;
  /// As Ctrl-C does.
  void interrupt() override;

  /// As SIGTERM does.
  void stop();

  /// The last round that has closed here.
  [[nodiscard]] std::uint64_t round() const { return round_; }
  [[nodiscard]] bool has_succeeded() const { return exit_by_ && result_->succeeded(); }
  [[nodiscard]] const attendance& others() const { return session_.others(); }
  [[nodiscard]] const host_counters& counters() const { return *plan_->between_hosts; }
  /// What it has printed about other hosts.
  [[nodiscard]] const std::vector<std::string>& notices() const { return notices_; }
  /// The last that it has written; null: none.
  [[nodiscard]] std::shared_ptr<const checkpoint> last_checkpoint() const { return checkpoint_; }

 private:
  class courier_shell;

  [[nodiscard]] messages::wall_time wall_clock() const override;
  void wake_at(messages::time_point when) override;
  void to_monitor(host_event event) override;
  void wake_members(bool late, bool new_term) override;
  void depart(farewell how) override;

  std::shared_ptr<const plan> start(plan run);
  [[nodiscard]] bool changes_list() const {
    return plan_->presence->changes_list && !is_stopping_ && !result_->succeeded();
  }
  void open_log(const plan& run);
  void follow_lists(plan& run);
  void post(posting_wanted what);
  void tick();
  void publish(std::vector<round_report> closed);
  /// Does the work of the audit log's thread, and exits once all is done.
  void settle();

  simulated_hosts* world_;
  history_recorder* recorder_;
  std::size_t host_;
  host_settings settings_{};
  std::optional<work_signal> work_;
  std::shared_ptr<const plan> plan_;
  host_session session_;
  progress progress_;
  simulated_members members_;
  std::map<std::size_t, std::unique_ptr<courier_shell>> couriers_;
  std::optional<messages::time_point> armed_;  ///< For the monitor.
  std::optional<run_result> result_;
  std::optional<farewell> departure_;
  std::optional<messages::time_point> exit_by_;
  std::uint64_t round_;
  bool is_stopping_ = false;
  std::vector<std::string> notices_;
  std::shared_ptr<const checkpoint> checkpoint_;
};

}  // namespace starling::actors

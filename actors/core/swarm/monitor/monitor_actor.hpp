#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <optional>

#include <caf/typed_event_based_actor.hpp>

#include "actors/core/plan/handles_actor.hpp"
#include "actors/core/plan/run_settings.hpp"
#include "actors/core/swarm/monitor/held_reports.hpp"
#include "actors/core/swarm/monitor/progress.hpp"

namespace starling::actors {

/// Called with a report that names refused proposals, on the monitor's thread.
using refusal_callback = std::function<void(const member_report&)>;

/// Hears every member's reports, closes the swarm's rounds, and fulfils `done` when the run is
/// over.
class monitor_actor : public monitor_handle::base {
 public:
  monitor_actor(caf::actor_config& config, std::shared_ptr<const plan> shared,
                round_callback on_round, refusal_callback on_refusal,
                checkpoint_callback on_checkpoint, std::shared_ptr<std::promise<run_result>> done,
                std::shared_ptr<message_batches> batches = {},
                std::function<void(host_message)> to_hosts = {});

  behavior_type make_behavior() override;
  void on_exception(const std::exception_ptr& problem);

  /// For a snapshot. `from`: the checkpoint that it is read from; null to write.
  void exchange(archive& a, const checkpoint* from);

 private:
  void add(const member_report& report, messages::time_point now);
  void add_complete(const member_report& report, messages::time_point now);
  void release_held();
  /// Once the rounds are over: whether asynchronous members have evaluated the hosts' agreed model,
  /// or else the result.
  bool has_final_figures();
  void agree_with_hosts(std::vector<round_report>& closed);
  void wake_at(std::optional<messages::time_point> due, messages::time_point now);
  /// Before any other message is handled, so that none overtakes a report.
  void add_batch();
  void publish(std::vector<round_report> closed);
  /// Once the checkpoints of a batch have taken a second, only its last one is still written.
  /// Otherwise nodes that outrun the disk would fill the memory, and an interrupt would wait.
  void write_checkpoints();
  void write_held_checkpoint();

  std::shared_ptr<const plan> plan_;
  progress progress_;
  round_callback on_round_;
  refusal_callback on_refusal_;
  checkpoint_callback on_checkpoint_;
  std::shared_ptr<std::promise<run_result>> done_;
  std::optional<messages::time_point> armed_;
  std::shared_ptr<message_batches> batches_;
  std::function<void(host_message)> to_hosts_;
  held_reports held_;
  std::shared_ptr<evaluation_batch> start_figures_;
  std::vector<member_report> before_start_figures_;
  std::optional<std::vector<std::shared_ptr<evaluation_batch>>> final_figures_;
  std::optional<messages::time_point> evaluations_due_;
  std::shared_ptr<const checkpoint> held_checkpoint_;
  std::optional<messages::duration> writing_in_batch_;  ///< None outside a batch.
  bool is_interrupted_ = false;
  bool has_asked_for_final_figures_ = false;
};

}  // namespace starling::actors

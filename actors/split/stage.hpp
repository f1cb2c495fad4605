#pragma once

#include "actors/core/reports/program_run.hpp"
#include "actors/split/part_holder.hpp"
#include "actors/split/pipeline_peers.hpp"
#include "optimizers/core/gradient/shuffled_batches.hpp"

namespace starling::actors {

/// The core of one node of a split model: it runs the passes that its `part_holder` asks for, with
/// the other stages of its pipeline. See docs/protocols/split.md.
///
/// Each `wake` does at most one long computation, so packets leave before the next one begins.
class stage final : public program_member {
 public:
  /// `context` must live as long as the plan.
  stage(stage_context& context, std::shared_ptr<const plan> shared, std::size_t incarnation);

  void start(messages::time_point now, effects& out) override;
  void hear(const messages::letter& what, messages::time_point now, effects& out) override;
  void wake(messages::time_point now, effects& out) override;
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const override;

 private:
  void hear_status(messages::node_id from, const messages::stage_status& status,
                   messages::time_point now, effects& out);
  void hear_packet(messages::node_id from, const messages::stage_packet& packet);
  /// False: it has to wait.
  bool act(messages::time_point now, effects& out);
  void wait(messages::time_point now, effects& out);
  void conclude_step(messages::time_point now, effects& out);
  void update_status();
  void count_time(messages::time_point now);

  void begin_from(messages::stage_checkpoint saved);
  [[nodiscard]] std::vector<messages::stage_checkpoint> usable_checkpoints() const;
  void begin_pass(const stage_task& first);
  [[nodiscard]] bool generates_in(const stage_task& task) const;
  std::function<std::vector<std::uint32_t>()> batches_for(const stage_task& first);
  /// Ends the first task, with the result of its pass if there is one.
  void end_task(effects& out);
  /// Skips the task if another pipeline can go on, and otherwise ends the run.
  void give_up(const std::string& why, effects& out, std::vector<messages::node_id> missing = {});
  /// `missing`: who has not answered, if that is the reason.
  void stop(const std::string& why, effects& out, std::vector<messages::node_id> missing = {});
  [[nodiscard]] bool can_others_go_on() const;
  [[nodiscard]] const stage_task* task();

  stage_context* of_;
  std::shared_ptr<const plan> plan_;
  std::size_t incarnation_;
  bool is_only_pipeline_;
  strategy::local_work work_;
  pipeline_peers peers_;
  std::optional<part_holder> holder_;  ///< None until the stages know where to begin.
  std::optional<pipeline_pass> pass_;
  std::optional<optimizers::shuffled_batches> batches_;
  std::uint64_t batches_drawn_ = 0;
  std::uint64_t next_pass_ = 0;
  std::uint64_t tag_ = 0;
  messages::round_number trained_round_;
  std::vector<messages::letter> early_;  ///< From before the start.
  std::vector<messages::stage_packet> unsent_;

  bool has_stopped_ = false;
  bool has_asked_to_wake_ = false;
  bool has_lost_stage_ = false;  ///< Since the pass began.
  bool has_acted_ = false;
  bool was_busy_ = false;
  std::optional<messages::time_point> counted_until_;  ///< None before the start.
  messages::time_point moved_at_;                      ///< When any stage last got on.
  std::optional<messages::time_point> busy_until_;     ///< Only on virtual time.
  std::optional<messages::time_point> ask_at_;
};

}  // namespace starling::actors

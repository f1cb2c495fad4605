#pragma once

#include "actors/core/plan/remote_worker.hpp"
#include "actors/edge/gateway/gateway_driver.hpp"
#include "optimizers/strategy.hpp"

namespace starling::actors {

/// Stands for an agent in the rounds, inside its node. It proposes within half of a round's
/// deadline: the agent's update if that has come, else the model as it is, with no samples behind
/// it. An update that comes later counts in a later round, for less. While no node at all has
/// trained in the round, it waits instead. Times count from the start of the run.
class stand_in final : public remote_worker {
 public:
  /// Called on a thread of the runtime.
  struct listeners {
    std::function<void(const std::string&)> on_problem = [](const auto&) {};
    std::function<void(const agent_counts&)> on_counts = [](const auto&) {};  ///< With all of them.
    /// At most once: the agent had a model, which it gives up for that of the first round.
    std::function<void()> on_model_replaced = [] {};
  };

  /// Of an agent of a swarm that learns by `strategy::sgd`.
  stand_in(std::shared_ptr<const swarm_options> swarm, messages::node_id board,
           std::shared_ptr<gateway> links);

  /// Before the run.
  void listen(listeners given) { listeners_ = std::move(given); }
  /// What it streams to the agent, where it does.
  void draw_samples_from(optimizers::shard examples);

  /// Throws: std::runtime_error where the gateway has no line to the agent.
  void call(messages::round_number round, const messages::tensor& model,
            messages::duration now) override;
  /// True, once after a call: it is time to propose.
  bool step(messages::duration now) override;
  [[nodiscard]] std::optional<messages::duration> next_deadline() const override;
  optimizers::proposal propose(const messages::tensor& model);
  [[nodiscard]] messages::sample_count worked() const { return {worked_}; }

  /// After the run: reports the counters. `has_delivered`: the final model was sent, and it is a
  /// problem if the agent has not confirmed it.
  void finish(const board_report& last, bool has_delivered);

 private:
  enum class update_use : unsigned char { missing, without_samples, unchanged, too_stale, trained };
  struct open_call {
    messages::tensor model;
    messages::duration began;
    messages::duration due;  ///< To propose, or to decide again whether to wait.
    bool is_held = false;    ///< It would have proposed, but the round does not count yet.
  };

  [[nodiscard]] messages::train_agent order() const;
  void send_order();
  void take_report();
  [[nodiscard]] update_use use_of_update() const;
  [[nodiscard]] bool has_answer() const;
  bool may_pass(messages::duration now);
  void count_update();
  void tell_activity();
  void tell_counts() const;

  std::shared_ptr<const swarm_options> swarm_;
  const agent_options& options_;
  messages::node_id board_;
  std::shared_ptr<gateway> gateway_;
  listeners listeners_;
  std::shared_ptr<const optimizers::shard> examples_;
  board_report link_;  ///< The latest, without its update.
  std::optional<agent_update> update_;
  std::optional<open_call> call_;
  messages::round_number round_;
  bool missed_last_ = false;
  bool is_working_ = false;                ///< An order has had no answer yet.
  std::optional<board_activity> setback_;  ///< Until its next update with samples.
  std::string problem_;                    ///< The last that was told.
  double loss_ = 0;
  std::uint64_t worked_ = 0;
  agent_counts counts_{{"updates", 0}};
};

}  // namespace starling::actors

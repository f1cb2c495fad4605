#pragma once

#include "actors/core/plan/remote_worker.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "actors/edge/gateway/agent_dialogue.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/strategy.hpp"
#include "transports/radio/bridge.hpp"

namespace starling::actors {

inline const messages::agent_profile& profile_of(const agent_options& agent) {
  return agent.signs ? messages::embedded_alloc : messages::embedded_min;
}

/// How a gateway reaches an agent, and whom it tells about it. Called on a thread of the runtime.
struct agent_line {
  std::unique_ptr<transports::byte_pipe> pipe;
  messages::agent_credentials keys;
  messages::agent_nonce entropy{};
  std::function<void(const std::string&)> on_log = [](const auto&) {};
  std::function<void(const std::string&)> on_problem = [](const auto&) {};
  /// All its counters, at each proposal.
  std::function<void(const std::map<std::string, std::uint64_t>&)> on_counts = [](const auto&) {};
  decltype(transports::bridge::parts::on_turn) on_turn{};
};

/// Stands for an agent in the rounds, inside its leaf. It proposes within half of a round's
/// deadline: the agent's update if that has come, else the model as it is, with no samples behind
/// it. An update that comes later counts in a later round, for less. Times count from the start of
/// the run.
class stand_in final : public remote_worker {
 public:
  /// Of agent number `index` of a swarm that learns by `strategy::sgd`.
  stand_in(std::shared_ptr<const swarm_options> swarm, std::size_t index,
           const optimizers::small_mlp& net,
           std::shared_ptr<transports::airtime_scheduler> channel);

  /// Before the run, in the process where its node lives.
  void attach(agent_line line);
  [[nodiscard]] transports::airtime_scheduler& channel() const { return *channel_; }
  /// Once it is attached: see `bridge::restore_airtime`.
  void restore_airtime(transports::radio_time airtime, transports::radio_time end) {
    bridge_.value().restore_airtime(airtime, end);
  }
  /// What it streams to the agent, where it does.
  void draw_samples_from(optimizers::shard examples) { examples_ = std::move(examples); }

  /// Throws: std::runtime_error where it is not attached.
  void call(messages::round_number round, const messages::tensor& model,
            messages::duration now) override;
  /// True, once after a call: it is time to propose.
  bool step(messages::duration now) override;
  [[nodiscard]] std::optional<messages::duration> next_deadline() const override;
  optimizers::proposal propose(const messages::tensor& model);
  [[nodiscard]] messages::sample_count worked() const { return {worked_}; }

  /// After the run: begins to send the final model. Call `step` while `is_delivering`.
  void deliver(const messages::tensor& model, messages::duration now);
  [[nodiscard]] bool is_delivering() const {
    return bridge_->next_deadline() && !bridge_->silent();
  }
  /// Reports the counters, and a problem unless the agent has the model, which it returns.
  bool finish_delivery();
  [[nodiscard]] bool is_attached() const { return bridge_.has_value(); }
  [[nodiscard]] bool is_emulated() const { return options_.emulated(); }
  /// The latest time that it was given.
  [[nodiscard]] messages::duration clock() const { return clock_; }

 private:
  [[nodiscard]] messages::train_agent order() const;
  void ask_next(transports::radio_time now);
  void stream_samples();
  void tell_counts();
  [[nodiscard]] bool has_answer() const;
  [[nodiscard]] transports::radio_time on_radio_clock(messages::duration now) const;

  std::shared_ptr<const swarm_options> swarm_;
  const agent_options& options_;
  std::uint64_t seed_;
  double speed_;
  optimizers::small_mlp net_;
  std::shared_ptr<transports::airtime_scheduler> channel_;
  optimizers::shard examples_;
  agent_line line_;
  std::optional<transports::bridge> bridge_;
  std::optional<agent_dialogue> dialogue_;
  std::optional<agent_update> update_;
  std::optional<messages::duration> propose_by_;
  messages::round_number round_;
  messages::duration clock_{};
  bool missed_last_ = false;
  std::string problem_;  ///< The last that was told.
  double loss_ = 0;
  std::uint64_t worked_ = 0;
  std::map<std::string, std::uint64_t> counts_{{"updates", 0}};
};

}  // namespace starling::actors

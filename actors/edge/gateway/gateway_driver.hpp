#pragma once

#include <atomic>
#include <mutex>

#include "actors/core/plan/board_gateway.hpp"
#include "actors/edge/gateway/channel_layout.hpp"
#include "actors/edge/gateway/training_watch.hpp"

namespace starling::actors {

/// Connects the boards' nodes with the links that reach the boards. Times count from the start of
/// the run.
///
/// Thread safety: a channel is used by its link alone while the run is connected. Any thread may
/// call the rest.
class gateway final : public board_gateway, public std::enable_shared_from_this<gateway> {
 public:
  /// What the actors or the simulator do for it.
  struct environment {
    std::function<void(std::size_t channel, board_order)> send;
    std::function<void(messages::node_id)> wake;
    std::function<void()> stop_run;
  };

  gateway(std::shared_ptr<const swarm_options> swarm, const optimizers::small_mlp& net);

  /// Before the run, with the agents whose nodes live in this process.
  void attach(gateway_lines lines);
  [[nodiscard]] bool is_attached(messages::node_id board) const { return boards_.contains(board); }
  [[nodiscard]] std::span<radio_channel> channels() { return channels_; }
  void connect(environment actors);

  void share_progress(std::shared_ptr<topics> hosts, const std::string& own_host) override;
  void disconnect() override;
  [[nodiscard]] bool awaits_training() const override { return awaits_training_; }
  [[nodiscard]] std::optional<board_failure> failure() const override;

  /// For a link: takes the order, if there is one, and does what is due. Returns when to call
  /// again.
  std::optional<messages::duration> serve(std::size_t channel, const board_order* order,
                                          messages::duration now);

  /// For a node. It is woken by reports and by other boards' training until `end_round`.
  void send(board_order order);
  /// The latest, with the latest update that was not taken yet.
  std::optional<board_report> take_report(messages::node_id board);
  void note(messages::node_id board, board_activity activity);
  void note_training(messages::round_number round);
  /// Whether some node has trained in this round or a later one, or one that is no board will.
  [[nodiscard]] bool counts(messages::round_number round) const;
  /// About a round that does not count yet. Carries out a stop.
  training_watch::verdict judge(messages::round_number round, messages::duration waited,
                                messages::duration now);
  void end_round(messages::node_id board);

 private:
  struct board_slot {
    std::size_t channel = 0;
    std::optional<board_report> report{};
    std::optional<messages::round_number> open_round{};
  };

  [[nodiscard]] training_watch::options watch_options() const;
  /// Changes the state under the lock, and then wakes the nodes whose round has begun to count.
  template <class Change>
  void update(Change change);
  void publish_progress();

  std::shared_ptr<const swarm_options> swarm_;
  optimizers::small_mlp net_;
  bool has_only_boards_;
  std::vector<radio_channel> channels_;
  messages::duration publish_at_{};  ///< Of the first link.
  std::atomic<bool> awaits_training_ = false;

  mutable std::mutex mutex_;
  std::map<messages::node_id, board_slot> boards_;  ///< Its keys never change in a run.
  std::shared_ptr<const environment> actors_;
  std::shared_ptr<topics> hosts_;
  training_watch watch_;
  messages::duration clock_{};
  std::optional<board_failure> failure_;
};

struct plan;
/// Null without `radio.agents`.
std::shared_ptr<gateway> gateway_of(const plan& run);

}  // namespace starling::actors

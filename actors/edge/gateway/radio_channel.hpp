#pragma once

#include "actors/core/plan/radio_options.hpp"
#include "actors/edge/gateway/board_messages.hpp"
#include "messages/types/time.hpp"
#include "transports/radio/bridge.hpp"

namespace starling::actors {

/// All that a gateway does on one frequency or cable: it gives each board its turns, and sends a
/// model once to the boards of a modem that need the same. Times count from the start of the run.
///
/// Only one board at a time is asked for its gaps in a broadcast. The others overhear its repairs,
/// so that most of them have no gaps left.
class radio_channel {
 public:
  struct timing {
    double speed = 1;  ///< Of the radio's clock.
    /// How long a board waits for another to be given the same model.
    messages::duration gather{};
  };
  struct board_parts {
    messages::node_id node;
    agent_options options;
    std::uint64_t seed;
    transports::bridge link;
    agent_dialogue dialogue;
    std::size_t group;  ///< The result of `add_group` for its modem.
  };

  radio_channel(const optimizers::small_mlp& net, timing times) : net_(net), times_(times) {}

  /// For each modem. `group`: none if it serves one board.
  std::size_t add_group(std::optional<messages::agent_group> group);
  void add_board(board_parts parts);

  void take(const board_order& order, messages::duration now, std::vector<board_report>& out);
  void step(messages::duration now, std::vector<board_report>& out);
  [[nodiscard]] std::optional<messages::duration> next_deadline() const;

  /// After the run: begins to send the final model. Call `step` while `is_delivering`.
  void deliver(const messages::tensor& model, messages::duration now);
  [[nodiscard]] bool is_delivering() const;
  [[nodiscard]] bool is_emulated() const { return boards_.front().options.emulated(); }
  /// The latest time that it was given.
  [[nodiscard]] messages::duration clock() const { return clock_; }
  /// Of each board, without updates.
  [[nodiscard]] std::vector<board_report> reports() const;

 private:
  using radio_time = transports::radio_time;

  struct board : board_parts {
    messages::round_number round{};
    std::shared_ptr<const optimizers::shard> examples{};
    /// It could take its model from a broadcast, and waits for `assign_models`.
    std::optional<radio_time> gathers_until{};
    bool is_parked = false;
    std::uint64_t last_turn = 0;  ///< When it was last given a model, by `turns_`.
  };
  struct modem_group {
    std::optional<messages::agent_group> group;
    std::uint32_t broadcasts = 0;
    std::shared_ptr<const model_broadcast> latest{};
  };

  [[nodiscard]] static std::optional<radio_time> due(const board& one);
  [[nodiscard]] static board_report report_of(const board& one);
  [[nodiscard]] radio_time on_radio_clock(messages::duration now) const;
  void step_board(board& one, radio_time now, std::vector<board_report>& out);
  [[nodiscard]] bool seems_down(const board& one) const;
  void go_on(board& one, radio_time now);
  void ask(board& one, radio_time now);
  void stream_samples(board& one) const;
  void assign_models(std::size_t group, radio_time now);
  [[nodiscard]] bool has_partner(const board& one) const;
  [[nodiscard]] std::shared_ptr<const model_broadcast> begin_broadcast(const board& first);

  optimizers::small_mlp net_;
  timing times_;
  std::vector<modem_group> groups_;
  std::vector<board> boards_;
  messages::duration clock_{};
  std::uint64_t turns_ = 0;
};

}  // namespace starling::actors

#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/edge/gateway/agent_rejection.hpp"
#include "actors/edge/gateway/model_broadcast.hpp"
#include "messages/agent/agent_identity.hpp"
#include "messages/agent/agent_messages.hpp"
#include "messages/agent/packed_change.hpp"
#include "optimizers/embedded/small_mlp.hpp"

namespace starling::actors {

/// All that an agent has told of one round.
struct agent_update {
  std::uint32_t round = 0;
  std::uint32_t samples = 0;
  double loss = 0;
  std::vector<messages::q20> change{};  ///< Shape: d; empty: nothing was worth telling.
};

/// What a gateway says to one agent, block by block: greets it, brings its model up to date, has it
/// train, and fetches the update. After any answer but the expected one it begins with the greeting
/// again, so an update comes out whole and once, or not at all. An agent that had a model predicts
/// with that one until `deliver` has brought it the result.
class agent_dialogue {
 public:
  /// `entropy`: never the same twice.
  agent_dialogue(const optimizers::small_mlp& net, const messages::agent_credentials& keys,
                 const messages::agent_nonce& entropy);

  /// The work to begin next; what the agent has begun goes on. Shape of `model`: d.
  void want(const messages::train_agent& order, const messages::tensor& model);
  /// Like `want`, but the agent only takes the model.
  void deliver(const messages::train_agent& order, const messages::tensor& model);
  /// Whether the agent has confirmed that model.
  [[nodiscard]] bool has_delivered() const { return delivers_ && !wanted_; }

  /// Before the first block: the agent is to listen to this group's broadcasts.
  void join(const messages::agent_group& group) { group_ = group; }
  /// Unless the agent is known not to.
  [[nodiscard]] bool may_take_broadcasts() const;
  /// Whether it has yet to begin to send `target`, and a broadcast may do for that.
  [[nodiscard]] bool awaits_model() const;
  /// Whether `use` may be called now. Otherwise `next` sends the model to this agent alone.
  [[nodiscard]] bool may_use_broadcast() const { return state_ == state::rests && awaits_model(); }
  enum class chunks : unsigned char { sent, unsent };
  void use(std::shared_ptr<const model_broadcast> broadcast, chunks so_far);
  /// The one in use; else null.
  [[nodiscard]] const model_broadcast* broadcast() const { return broadcast_.get(); }
  /// Between blocks.
  void leave_broadcast();
  /// The chunks to send before the next block.
  std::vector<std::size_t> take_gaps() { return std::exchange(gaps_, {}); }
  [[nodiscard]] const messages::tensor& target() const { return target_; }
  [[nodiscard]] std::span<const messages::q20> held() const { return mirror_; }
  [[nodiscard]] bool holds_zeros() const;
  /// Whether the agent had a model before this run, and cannot keep it while it trains.
  [[nodiscard]] bool loses_model() const { return had_model_ && !is_keeping(); }

  /// The block to send, whose answer `hear` takes; none while there is nothing to do.
  std::optional<std::vector<std::byte>> next();
  std::optional<agent_update> hear(std::span<std::byte> block);

  /// Whether the last block was the order to train.
  [[nodiscard]] bool orders_training() const {
    return state_ == state::trains || (broadcast_ && !sends_final_);
  }
  /// Why the work was given up, which it is after three refusals.
  [[nodiscard]] std::optional<agent_rejection> failure() const {
    return refusals_ < 3 ? std::nullopt : std::optional(refusal_);
  }
  /// "sessions", "signatures_verified", "broadcast_models" and "refused REASON".
  [[nodiscard]] const std::map<std::string, std::uint64_t>& counts() const { return counts_; }

 private:
  enum class state : unsigned char {
    greets,
    sets_up,
    asks_to_keep,
    rests,
    sends_model,
    uses_broadcast,
    trains,
    fetches,
    ends_keeping
  };

  std::size_t write_message(std::span<std::byte> room);
  std::size_t write_set_up(std::span<std::byte> room) const;
  std::size_t write_use_broadcast(std::span<std::byte> room) const;
  void begin_order();
  void begin_model();
  void begin_training();
  [[nodiscard]] bool has_feature(std::uint32_t which) const;
  [[nodiscard]] bool is_keeping() const;
  std::span<const std::byte> verified(std::span<std::byte> block);
  std::optional<agent_update> hear_about_broadcast(std::span<const std::byte> message);
  void hear_gaps(std::span<const std::byte> held_bits);
  void hear_status(std::span<const std::byte> message);
  std::optional<agent_update> hear_part(std::span<const std::byte> message);
  std::nullopt_t refuse(agent_rejection why);

  optimizers::small_mlp net_;
  std::optional<messages::agent_key> verification_;
  messages::agent_session session_;
  state state_ = state::greets;
  std::optional<messages::train_agent> wanted_;
  messages::train_agent order_;
  messages::tensor target_;
  bool has_begun_target_ = false;
  bool avoids_broadcast_ = false;      ///< Until the next model: one has failed.
  std::vector<messages::q20> mirror_;  ///< The agent's model, to the bit.
  std::vector<messages::q20> change_;  ///< On its way down, then up.
  messages::change_packer packer_;
  messages::change_range fetched_;
  bool had_model_ = false;  ///< Before this run, and at each set-up since.
  bool delivers_ = false;
  bool sends_final_ = false;  ///< The parts under way are those of the model to deliver.
  unsigned refusals_ = 0;
  agent_rejection refusal_{};
  std::optional<messages::agent_group> group_;
  std::optional<std::uint32_t> features_;  ///< None before its first `set_up_status`.
  std::shared_ptr<const model_broadcast> broadcast_;
  std::vector<std::size_t> gaps_;
  std::size_t gaps_least_ = 0;
  unsigned repairs_in_vain_ = 0;
  std::map<std::string, std::uint64_t> counts_;
};

}  // namespace starling::actors

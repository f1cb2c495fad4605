#pragma once

#include <map>
#include <string>
#include <vector>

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
/// again, so an update comes out whole and once, or not at all.
class agent_dialogue {
 public:
  /// `entropy`: never the same twice.
  agent_dialogue(const optimizers::small_mlp& net, const messages::agent_credentials& keys,
                 const messages::agent_nonce& entropy);

  /// The work to begin next; what the agent has begun goes on. Shape of `model`: d.
  void want(const messages::train_agent& order, std::span<const float> model);
  /// Like `want`, but the agent only takes the model.
  void deliver(const messages::train_agent& order, std::span<const float> model);
  /// Whether the agent has confirmed that model.
  [[nodiscard]] bool has_delivered() const { return delivers_ && !wanted_; }

  /// The block to send, whose answer `hear` takes; none while there is nothing to do.
  std::optional<std::vector<std::byte>> next();
  std::optional<agent_update> hear(std::span<std::byte> block);

  /// Whether the last block was the order to train.
  [[nodiscard]] bool orders_training() const { return state_ == state::trains; }
  /// Why the work was given up, which it is after three refusals; else null.
  [[nodiscard]] const char* failure() const { return refusals_ < 3 ? nullptr : refusal_; }
  /// "sessions", "signatures_verified" and "refused REASON".
  [[nodiscard]] const std::map<std::string, std::uint64_t>& counts() const { return counts_; }

 private:
  enum class state : unsigned char { greets, sets_up, rests, sends_model, trains, fetches };

  std::size_t write_message(std::span<std::byte> room);
  std::span<const std::byte> verified(std::span<std::byte> block);
  void hear_status(std::span<const std::byte> message);
  std::optional<agent_update> hear_part(std::span<const std::byte> message);
  std::nullopt_t refuse(const char* why);

  optimizers::small_mlp net_;
  std::optional<messages::agent_key> verification_;
  messages::agent_session session_;
  state state_ = state::greets;
  std::optional<messages::train_agent> wanted_;
  messages::train_agent order_;
  std::vector<float> target_;
  std::vector<messages::q20> mirror_;  ///< The agent's model, to the bit.
  std::vector<messages::q20> change_;  ///< On its way down, then up.
  messages::change_packer packer_;
  messages::change_range fetched_;
  bool delivers_ = false;
  bool sends_final_ = false;  ///< The parts under way are those of the model to deliver.
  unsigned refusals_ = 0;
  const char* refusal_ = nullptr;
  std::map<std::string, std::uint64_t> counts_;
};

}  // namespace starling::actors

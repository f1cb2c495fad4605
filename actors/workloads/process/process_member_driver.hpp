#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "actors/system/child_driver.hpp"
#include "optimizers/external_member.hpp"
#include "optimizers/options.hpp"

namespace starling::actors {

class process_link;

/// One node's share in a swarm, as its program is told.
struct process_place {
  messages::node_id node{};
  std::size_t nodes = 1;
  std::uint64_t seed = 0;  ///< Of the swarm.
};

/// A member whose learning is done by another program, with which it speaks over its standard
/// streams; docs/guides/own-process.md has the protocol. What the program writes to stderr goes to
/// this one's.
///
/// All throw std::runtime_error where the program ends, is silent for too long or says something
/// else: the node has crashed then, and a supervisor starts it anew.
/// Thread safety: none; one node calls it.
class process_member final : public optimizers::external_member {
 public:
  /// Starts it and has its first parameters.
  process_member(const starling::strategy::process& how, const process_place& where);
  ~process_member() override;
  process_member(const process_member&) = delete;
  process_member& operator=(const process_member&) = delete;

  optimizers::proposal propose(messages::round_number round) override;
  void adopt(const messages::combination& heard, messages::round_number round) override;
  [[nodiscard]] optimizers::measurement measure(const messages::tensor& model,
                                                messages::round_number round) const override;
  [[nodiscard]] optimizers::measurement last_fit() const override { return last_fit_; }
  [[nodiscard]] messages::tensor parameters() const override { return adopted_; }
  [[nodiscard]] messages::sample_count worked() const override { return worked_; }
  [[nodiscard]] std::vector<optimizers::parameter_block> layout() const override { return layout_; }
  /// Its parameters and, if `saves`, what the program answers to "save" or is to "restore".
  bool exchange(optimizers::state& s) override;
  /// Whether the program has announced the calls "save" and "restore".
  [[nodiscard]] bool saves() const { return saves_; }

 private:
  std::unique_ptr<process_link> with_;
  messages::tensor adopted_;
  messages::sample_count worked_;
  optimizers::measurement last_fit_;
  bool saves_ = false;
  std::vector<optimizers::parameter_block> layout_;
};

/// The same strategies; `warn` is called once, when the first program starts that cannot save.
optimizers::strategy_factory warning_of_unsaved_state(optimizers::strategy_factory strategies,
                                                      std::function<void(const std::string&)> warn);

}  // namespace starling::actors

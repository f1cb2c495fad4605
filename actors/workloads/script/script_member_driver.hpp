#pragma once

#include <memory>
#include <optional>

#include "actors/workloads/script/script_supervisor_driver.hpp"
#include "optimizers/external_member.hpp"

namespace starling::actors {

/// What a script has answered to "start".
struct started_script {
  std::shared_ptr<script_supervisor> supervisor;
  std::uint64_t rows = 0;  ///< Of its training data, in a private run.
  bool evaluates = false;
  bool trains = true;
};

/// A node's use of its script. The script has a supervisor of its own, and outlives any restart of
/// the node.
///
/// Once the run is cancelled, it proposes and measures nothing.
class script_member final : public optimizers::external_member {
 public:
  script_member(started_script script, messages::tensor start)
      : script_(std::move(script)), adopted_(std::move(start)) {}

  optimizers::proposal propose(messages::round_number round) override;
  void adopt(const messages::combination& heard, messages::round_number /*round*/) override {
    adopted_ = heard.parameters;
  }
  [[nodiscard]] optimizers::measurement measure(const messages::tensor& model,
                                                messages::round_number round) const override;
  [[nodiscard]] optimizers::measurement last_fit() const override { return last_fit_; }
  [[nodiscard]] messages::tensor parameters() const override { return adopted_; }
  [[nodiscard]] messages::sample_count worked() const override { return worked_; }
  [[nodiscard]] std::uint64_t rows() const override { return script_.rows; }
  void train_privately(const std::shared_ptr<optimizers::private_steps>& steps) override {
    steps_ = steps;
  }
  /// A state reaches the script only before its next call, so checking a checkpoint changes
  /// nothing.
  bool exchange(optimizers::state& s) override;

 private:
  /// Restores a state that is due, and returns the question with what all requests carry.
  nlohmann::json prepare(nlohmann::json question, const messages::tensor& parameters) const;

  started_script script_;
  messages::tensor adopted_;
  messages::sample_count worked_;
  optimizers::measurement last_fit_;
  std::shared_ptr<optimizers::private_steps> steps_;
  mutable script_supervisor::saved_state state_to_restore_;
};

}  // namespace starling::actors

#pragma once

#include "actors/split/script_stage_driver.hpp"
#include "actors/split/split_inputs.hpp"
#include "actors/workloads/script/script_process_driver.hpp"

namespace starling::actors {

/// Stages in Python: one process of the script for each node. See docs/protocols/split.md.
class script_model final : public split_model {
 public:
  /// Starts the scripts. `places`: what each is told; see docs/protocols/scripts.md.
  script_model(const swarm_options& options, const std::vector<nlohmann::json>& places,
               std::size_t threads, const std::shared_ptr<script_group>& group,
               script_stage_options stages = {});

  host_offer offer(bool timed) override;
  made_stage make_stage(messages::node_id node, const optimizers::model_part& part) override;

  /// What goes with the model's weights, by name. Only a stage 0 has any.
  [[nodiscard]] const std::map<std::string, std::string>& files() const { return files_; }
  /// For `plug_ins::fingerprints`; known once there is an `offer`.
  [[nodiscard]] const std::map<std::string, std::string>& fingerprints() const {
    return fingerprints_;
  }
  [[nodiscard]] std::uint64_t peak_bytes() const;
  /// After the last round: the scripts free their optimizers' memory.
  void release();
  /// Lets the scripts run to their ends.
  void finish();

 private:
  std::size_t parts_, examples_;
  script_stage_options stages_;
  std::map<messages::node_id, std::shared_ptr<script_process>> scripts_;
  std::map<std::string, std::string> files_;
  std::map<std::string, std::string> fingerprints_;
};

}  // namespace starling::actors

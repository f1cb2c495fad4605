#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "deploy/report/figures/report_input.hpp"
#include "messages/types/tensor.hpp"

namespace starling::optimizers {
class partial_model;
}  // namespace starling::optimizers

namespace starling::deploy {

/// Makes model files while a run goes on: for its checkpoints, and for `evaluation.keep_every`.
/// Thread-safe.
class interim_models {
 public:
  /// `part`: what travels of the model; null: all of it. `python_arrays`: as in `plug_ins`.
  interim_models(const report_input& described, const std::string& run_name,
                 std::shared_ptr<const optimizers::partial_model> part,
                 const std::string& python_arrays);

  /// Returns the bytes of a safetensors file; none if this is no model, or only Python can tell.
  [[nodiscard]] std::string file_of(const messages::tensor& model) const;
  /// By name; none where `file_of` has none.
  [[nodiscard]] std::map<std::string, std::string> files_of(const actors::checkpoint& saved) const;

 private:
  [[nodiscard]] std::string encode(const messages::tensor& model, bool is_personal) const;

  std::map<std::string, std::string> notes_;
  std::function<std::map<std::string, std::string>()> changing_notes_;
  std::vector<parameter_block> layout_;
  std::shared_ptr<const optimizers::partial_model> part_;
  std::map<std::string, std::string> beside_;
};

/// Throws: invalid_swarm, unless the run can keep the models that `evaluation.keep_every` asks for.
void check_kept_models(const swarm_options& options, const actors::plug_ins& own, bool has_folder);

/// `strategy.personal` as the swarm file has it; empty if there are no personal layers.
std::string personal_layers_of(const swarm_options& options);

}  // namespace starling::deploy

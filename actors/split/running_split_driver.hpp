#pragma once

#include <map>
#include <mutex>

#include "actors/core/reports/split_run.hpp"
#include "actors/split/stage_context.hpp"

namespace starling::actors {

/// The stages of one run in this process.
class running_split final : public split_run {
 public:
  struct saved_part {
    std::vector<optimizers::parameter_block> layout;
    messages::tensor values;
    std::string hash;
    messages::round_number round;
  };

  /// `whole`: the model whose parameters the parts are joined to; null: they stay apart.
  explicit running_split(std::shared_ptr<const optimizers::model> whole)
      : whole_(std::move(whole)) {}

  /// Before the run.
  stage_context& add(messages::node_id node);

  [[nodiscard]] std::unique_ptr<program_member> make_member(messages::node_id id,
                                                            std::shared_ptr<const plan> shared,
                                                            std::size_t incarnation) override;
  void checkpoint_written(messages::round_number round) override;
  void evaluated(messages::round_number round) override;
  void complete(const plan& run, std::span<const messages::tensor> by_node,
                messages::round_number round, run_result& result) override;

  /// At any time; without the hashes.
  [[nodiscard]] std::vector<stage_summary> summaries() const;
  /// After the run: the parts that this process holds, unless the result has the whole model.
  [[nodiscard]] std::map<std::size_t, saved_part> take_parts() {
    return joined_.empty() ? std::move(parts_) : std::map<std::size_t, saved_part>();
  }

 private:
  void choose_parts(const plan& run, std::span<const messages::tensor> by_node,
                    messages::round_number round);

  std::shared_ptr<const optimizers::model> whole_;
  std::map<messages::node_id, stage_context> stages_;
  std::mutex mutex_;
  std::map<std::string, run_cause> warnings_;  // guarded by mutex_
  std::map<std::size_t, std::string> texts_;   // by pipeline; guarded by mutex_
  std::map<std::size_t, saved_part> parts_;
  messages::tensor joined_;
};

/// `prepare` for a split model: chooses the cut, and loads the stages of this process.
prepared prepare_split(swarm_options options, const plug_ins& given);

}  // namespace starling::actors

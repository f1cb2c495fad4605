#include "actors/split/running_split_driver.hpp"

#include <algorithm>
#include <numeric>

#include "actors/core/task/crowd.hpp"
#include "actors/split/stage.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors {

stage_context& running_split::add(messages::node_id node) {
  auto& context = stages_[node];
  context.node = node;
  context.warn = [this, &context](run_cause cause, const std::string& text) {
    constexpr std::size_t warnings_max = 16;
    const std::scoped_lock lock(mutex_);
    const auto& tell = context.own.split->on_news;
    if (warnings_.size() < warnings_max && warnings_.emplace(text, cause).second && tell)
      tell(text);
  };
  context.on_text = [this, &context](std::string text) {
    const std::scoped_lock lock(mutex_);
    texts_[context.pipeline] = std::move(text);
  };
  return context;
}

std::unique_ptr<program_member> running_split::make_member(messages::node_id id,
                                                           std::shared_ptr<const plan> shared,
                                                           std::size_t incarnation) {
  return std::make_unique<stage>(stages_.at(id), std::move(shared), incarnation);
}

void running_split::checkpoint_written(messages::round_number round) {
  for (auto& entry : stages_) entry.second.checkpoint_round = round.value;
}

void running_split::evaluated(messages::round_number round) {
  for (auto& entry : stages_) entry.second.made.model->forget_before(round);
}

std::vector<stage_summary> running_split::summaries() const {
  std::vector<stage_summary> all;
  for (const auto& [node, one] : stages_) {
    const auto units = one.made.model->units();
    all.push_back({node.value, one.pipeline, one.part, one.range.first_block, one.range.blocks,
                   std::reduce(units.begin(), units.end()), one.micro_batches, one.rounds_skipped,
                   one.busy_seconds, one.idle_seconds});
  }
  return all;
}

void running_split::choose_parts(const plan& run, std::span<const messages::tensor> by_node,
                                 messages::round_number round) {
  const auto count = run.options.split.parts;
  for (const auto& own : summaries()) {
    std::vector<messages::tensor> replicas;
    for (auto i = own.part; i < by_node.size(); i += count) {
      if (!by_node[i].empty()) replicas.push_back(by_node[i]);
    }
    if (replicas.empty() || parts_.contains(own.part)) continue;
    const auto& model = *stages_.at({static_cast<std::uint32_t>(own.node)}).made.model;
    const auto liars = std::min(run.liars_tolerated(round), (replicas.size() - 1) / 2);
    auto values = model.with_frozen(own.parameters > 0 ? robust_mean_of(replicas, liars)
                                                       : messages::tensor());
    messages::content_hash hash;
    hash.add(values.bytes());
    parts_[own.part] = {model.layout(), std::move(values), hash.hex(), round};
  }
  if (!whole_ || parts_.size() < count) return;
  joined_ = messages::tensor::uninitialised(whole_->dimension());
  std::map<std::string, std::size_t> offsets;
  for (const auto& block : whole_->layout()) offsets[block.name] = block.offset;
  for (auto& [number, part] : parts_) {
    const auto values = std::exchange(part.values, {});
    for (const auto& block : part.layout)
      std::ranges::copy(values.values().subspan(block.offset, block.size()),
                        &joined_.mutate()[offsets.at(block.name)]);
  }
}

void running_split::complete(const plan& run, std::span<const messages::tensor> by_node,
                             messages::round_number round, run_result& result) {
  if (parts_.empty()) choose_parts(run, by_node, round);
  result.stages = summaries();
  std::map<std::uint64_t, std::uint64_t> skipped;
  for (auto& one : result.stages) {
    if (one.rounds_skipped > 0)
      skipped[one.pipeline] = std::max(skipped[one.pipeline], one.rounds_skipped);
    if (parts_.contains(one.part)) {
      one.part_hash = parts_[one.part].hash;
    } else if (result.succeeded()) {
      result.stopped_by = stop_reason::quorum_lost;
      result.detail =
          "no holder of part " + std::to_string(one.part) + " has closed the last round";
    }
  }
  for (const auto& [pipeline, rounds] : skipped)
    result.warn(run_cause::silent_node, "pipeline " + std::to_string(pipeline) +
                                            " has not trained in " + std::to_string(rounds) +
                                            " of the rounds");
  if (result.succeeded() && !run.home && !run.resumed && run.options.split.train &&
      std::ranges::none_of(result.stages, &stage_summary::micro_batches)) {
    result.stopped_by = stop_reason::nothing_trained;
    result.detail = "no pipeline has completed a round";
  }
  const std::scoped_lock lock(mutex_);
  for (const auto& [text, cause] : warnings_) result.warn(cause, text);
  if (!texts_.empty()) result.generated = messages::printable_lines(texts_.begin()->second, "\n\t");
  if (texts_.empty() && !run.options.split.prompt.empty() && result.succeeded() &&
      std::ranges::count(result.stages, 0U, &stage_summary::part) > 0)
    result.warn(
        run_cause::ignored_setting,
        "split.prompt: the pipeline has not reached rounds.max, so it has generated no text; "
        "start from this result with split.train: false");
  if (parts_.empty()) return;
  messages::content_hash of_hashes;
  for (const auto& entry : parts_) of_hashes.add(std::as_bytes(std::span(entry.second.hash)));
  result.model_hash = parts_.size() == 1 ? parts_.begin()->second.hash : of_hashes.hex();
  result.model = joined_;
  result.model_scope = run.home
                           ? "this host's part of the model, for `starling export` to join; the "
                             "figures are its pipeline's"
                           : "all parts of the model; the figures are the mean of the pipelines'";
}

}  // namespace starling::actors

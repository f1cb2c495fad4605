#include "actors/core/task/server_plan.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include "actors/core/task/learning.hpp"
#include "messages/types/device_arithmetic.hpp"

namespace starling::actors {

namespace {

using messages::tensor;
using optimizers::server_memory;
using optimizers::server_step;
using step_pointer = std::shared_ptr<const server_step>;

/// A step that leaves some blocks to plain averaging.
class partial_step final : public server_step {
 public:
  partial_step(step_pointer inner, std::vector<optimizers::parameter_block> spared,
               optimizers::fragments parts)
      : inner_(std::move(inner)), spared_(std::move(spared)), parts_(parts) {}

  [[nodiscard]] tensor next(const inputs& in, server_memory& memory) const override {
    tensor out = inner_->next(in, memory);
    const std::size_t first = parts_.begin(in.round) + in.shard_begin.value_or(0);
    for (const auto& block : spared_) {
      const auto within = [&](std::size_t i) {
        return std::clamp(i, first, first + out.size()) - first;
      };
      const std::size_t from = within(block.offset), until = within(block.offset + block.size());
      out = messages::with_range(std::move(out), from, in.combined, from, until - from);
    }
    return out;
  }

 private:
  step_pointer inner_;
  std::vector<optimizers::parameter_block> spared_;
  optimizers::fragments parts_;
};

/// A step that is taken once for all who ask the same. It changes no bit of what they get.
class shared_step final : public server_step {
 public:
  shared_step(step_pointer inner, std::size_t members)
      : inner_(std::move(inner)), members_(members) {}

  [[nodiscard]] tensor next(const inputs& in, server_memory& memory) const override {
    if (in.shard_begin) return inner_->next(in, memory);  // only its few owners ask
    const std::lock_guard lock(mutex_);
    std::erase_if(known_, [&](const answer& a) { return a.in.round < in.round; });
    auto found = std::ranges::find_if(
        known_, [&](const answer& a) { return a.in == in && a.before == memory; });
    if (found == known_.end()) {
      answer fresh{in, memory, memory};
      fresh.model = inner_->next(in, fresh.after);
      found = known_.insert(known_.end(), std::move(fresh));
    }
    memory = found->after;
    tensor model = found->model;
    if (++found->asked == members_) known_.erase(found);
    return model;
  }

 private:
  struct answer {
    inputs in;
    server_memory before, after;
    tensor model{};
    std::size_t asked = 0;
  };
  step_pointer inner_;
  std::size_t members_;
  mutable std::mutex mutex_;
  mutable std::vector<answer> known_;
};

/// Null where a combination is taken as it is.
step_pointer chosen_step(const swarm_options& o, const plug_ins& own) {
  const auto* plain = std::get_if<server::plain>(&o.server.step);
  auto step = own.server;
  if (!step && (plain == nullptr || plain->learning_rate != 1))
    step = optimizers::make_server_step(o.server.step);
  const auto how = gradient_strategy(o);
  const auto sharded = how ? sharded_optimizer(*how) : std::nullopt;
  return sharded ? optimizers::make_sharded_step(*sharded) : step;
}

}  // namespace

std::optional<strategy::adamw> sharded_optimizer(const strategy::gradient& how) {
  if (const auto* o = std::get_if<strategy::adamw>(&how); o != nullptr && o->sharded) return *o;
  const auto* o = std::get_if<strategy::adam>(&how);
  if (o == nullptr || !o->sharded) return std::nullopt;
  return strategy::adamw{o->learning_rate, o->beta1, o->beta2, o->epsilon, 0, o->work};
}

strategy::gradient unsharded_part(const strategy::gradient& how) {
  if (!sharded_optimizer(how)) return how;
  const auto* coupled = std::get_if<strategy::adam>(&how);
  strategy::sgd own{1, 0, coupled != nullptr ? coupled->weight_decay : 0, optimizers::work_of(how)};
  own.work.schedule = {};
  return own;
}

std::vector<optimizers::parameter_block> running_statistics_of(const prepared& out,
                                                               const plug_ins& own) {
  if (!out.learned) return own.running_statistics;
  auto blocks = out.learned->layout();
  std::erase_if(blocks, [](const auto& block) { return !block.observed; });
  return blocks;
}

void add_server_step(prepared& out, const plug_ins& own) {
  auto& run = out.run;
  auto step = chosen_step(run.options, own);
  if (!step) return;
  auto spared = running_statistics_of(out, own);
  if (run.has_variate) spared.push_back({"variate", run.dimension / 2, {run.dimension / 2}});
  if (!spared.empty())
    step = std::make_shared<partial_step>(step, std::move(spared), run.fragments());
  std::size_t together = run.options.hosts.list.empty() ? run.options.nodes : 0;
  for (const auto& host : run.options.hosts.list) together = std::max(together, host.nodes);
  if (run.graph->kind() == "mesh" && together > 1 &&
      run.options.rounds.mode != round_mode::asynchronous) {
    step = std::make_shared<shared_step>(step, together);
  }
  run.server = step;
}

std::vector<std::size_t> positions_in(const std::vector<optimizers::parameter_block>& blocks) {
  std::vector<std::size_t> positions;
  for (const auto& block : blocks) {
    for (std::size_t i = 0; i < block.size(); ++i) positions.push_back(block.offset + i);
  }
  return positions;
}

}  // namespace starling::actors

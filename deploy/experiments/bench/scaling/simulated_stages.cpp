#include "deploy/experiments/bench/scaling/simulated_stages.hpp"

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/split/split_plan.hpp"
#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {
namespace {

using messages::tensor;
using optimizers::micro_batch;

/// Tensors and bandwidths are both so many times smaller, so that twenty nodes fit into memory.
constexpr std::size_t shrinkage = 64;

double in_seconds(messages::duration time) {
  return std::chrono::duration<double>(time).count();
}

class timed_stage final : public optimizers::stage_model {
 public:
  timed_stage(const measured_stages& times, const optimizers::model_part& part, int slowness)
      : times_(times),
        blocks_(static_cast<int>(part.blocks)),
        ends_(part.has_ends ? 1 : 0),
        slowness_(slowness),
        activations_(times.model.activations / shrinkage),
        parameters_((part.blocks * times.model.block.trained +
                     (part.has_ends ? times.model.ends.trained : 0)) /
                    shrinkage) {}

  tensor reset() override { return parameters_; }
  void begin(messages::round_number /*round*/, bool /*evaluates*/,
             const tensor& /*parameters*/) override {
    is_first_step_ = true;
  }
  tensor forward(const micro_batch& /*which*/, const tensor& /*inputs*/) override {
    return after(ends_ > 0 ? times_.ends.forward : blocks_ * times_.block.forward);
  }
  loss_and_gradient loss(const micro_batch& /*which*/, const tensor& /*inputs*/) override {
    return {{},
            after(blocks_ * (times_.block.forward + times_.block.backward) + times_.ends.backward)};
  }
  tensor backward(const micro_batch& /*which*/, const tensor& /*gradient*/) override {
    return after((1 - ends_) * blocks_ * times_.block.backward);
  }
  double add_squares(double so_far) override { return so_far; }
  void step(float /*factor*/) override {
    after(blocks_ * times_.block.step + ends_ * times_.ends.step);
    if (std::exchange(is_first_step_, false))
      after(blocks_ * times_.block.pass + ends_ * times_.ends.pass);
  }
  tensor end() override { return parameters_; }
  [[nodiscard]] std::vector<std::size_t> units() const override { return {parameters_.size()}; }
  void exchange(std::size_t /*unit*/, optimizers::state& /*saved*/) override {}
  [[nodiscard]] std::vector<optimizers::parameter_block> layout() const override { return {}; }
  messages::duration take_simulated_time() override { return slowness_ * std::exchange(time_, {}); }

 private:
  tensor after(messages::duration time) {
    time_ += time;
    return activations_;
  }

  measured_stages times_;
  int blocks_, ends_, slowness_;
  tensor activations_, parameters_;
  messages::duration time_{};
  bool is_first_step_ = true;
};

struct timed_model final : actors::split_model {
  actors::host_offer offer(bool /*timed*/) override {
    return {{times.model.blocks, times.model.activations / shrinkage}, std::uint64_t{1} << 50U};
  }
  actors::made_stage make_stage(messages::node_id node,
                                const optimizers::model_part& part) override {
    return {std::make_unique<timed_stage>(times, part, slow_part == node.value ? 2 : 1), batch};
  }

  measured_stages times;
  std::optional<std::size_t> slow_part;
  std::size_t batch = 0;
};

}  // namespace

measured_stages measure_stages(const swarm_options& options) {
  constexpr int blocks = 3;  // so that their parameters do not stay in the cache
  constexpr std::size_t repetitions = 9;
  const auto model = actors::native_split_model(options, {}, std::array{messages::node_id{0}});
  measured_stages out{model->offer(false).model, {}, {}};
  const auto time = [&](const optimizers::model_part& part) {
    return actors::time_stage(*model->make_stage({0}, part).model, part.has_ends, 1,
                              out.model.activations, repetitions);
  };
  const auto some = time({0, blocks, false});
  out.block = {some.forward / blocks, some.backward / blocks, some.step / blocks,
               some.pass / blocks};
  out.ends = time({0, 0, true});
  return out;
}

double unsplit_seconds(const measured_stages& times, std::size_t micro_batches) {
  const auto of = [&](const actors::stage_times& unit) {
    return static_cast<double>(micro_batches) * in_seconds(unit.forward + unit.backward) +
           in_seconds(unit.step + unit.pass);
  };
  return static_cast<double>(times.model.blocks) * of(times.block) + of(times.ends);
}

simulated_round simulate_round(swarm_options options, const measured_stages& times,
                               std::optional<std::size_t> slow_part) {
  const auto batch = actors::work_of_stages(options).batch;
  std::vector<optimizers::stage_capacity> stages(
      options.split.parts, {in_seconds(times.block.forward + times.block.backward), 0, 1e18});
  stages[0].ends_seconds = in_seconds(times.ends.forward + times.ends.backward);
  if (slow_part)
    stages[*slow_part] = {2 * stages[*slow_part].block_seconds, 2 * stages[*slow_part].ends_seconds,
                          1e18};
  options.split.blocks = optimizers::choose_cut(times.model, {stages.size(), batch, batch}, stages);
  // A node sends to two stages at a time, or else to all other holders of its part.
  auto& rate = options.emulate.bandwidth_bits_per_second;
  if (rate > 0)
    rate = std::max<std::uint64_t>(
        1, rate / shrinkage / std::max<std::size_t>(2, actors::pipelines_of(options) - 1));
  options.rounds.max = 3;
  options.rounds.deadline = {};

  const auto model = std::make_shared<timed_model>();
  model->times = times;
  model->slow_part = slow_part;
  model->batch = batch;
  actors::plug_ins own;
  own.split = std::make_shared<actors::split_inputs>(actors::split_inputs{model});
  actors::run_settings settings;
  settings.virtual_time = true;
  const auto result =
      succeeded(actors::run_in_process(actors::prepare(options, own).run, settings));
  return {result.per_round.at(1).seconds, *options.split.blocks};
}

}  // namespace starling::deploy

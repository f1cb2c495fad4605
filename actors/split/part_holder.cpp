#include "actors/split/part_holder.hpp"

#include "actors/core/adversary/adversary.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/remote_worker.hpp"
#include "actors/split/split_plan.hpp"
#include "aggregation/catalogue/attacks.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::tensor;
using messages::time_point;

struct part_holder::shared_state final : remote_worker {
  void call(round_number round, const tensor& /*model*/, messages::duration /*now*/) override {
    called = round;
  }
  bool step(messages::duration /*now*/) override { return answer.has_value(); }
  [[nodiscard]] std::optional<messages::duration> next_deadline() const override { return {}; }

  tensor adopted;  ///< A single 0 where the part is frozen: a round needs something to aggregate.
  bool is_frozen = false;
  bool is_outdated = false;
  bool has_lost_progress = false;
  double score = pass_figures().loss;
  std::optional<round_number> called;
  std::optional<optimizers::proposal> answer;
};

class part_holder::trained_part final : public optimizers::strategy {
 public:
  explicit trained_part(std::shared_ptr<shared_state> with) : with_(std::move(with)) {}

  optimizers::proposal propose(round_number /*round*/) override {
    return std::exchange(with_->answer, std::nullopt).value();
  }
  void adopt(const messages::combination& heard, round_number /*round*/) override {
    with_->has_lost_progress = (with_->is_outdated || with_->has_lost_progress) &&
                               !with_->is_frozen && heard.parameters == with_->adopted;
    with_->adopted = heard.parameters;
    with_->is_outdated = false;
  }
  [[nodiscard]] optimizers::evaluation evaluate() const override { return {}; }
  [[nodiscard]] tensor parameters() const override { return with_->adopted; }
  bool exchange(optimizers::state& /*saved*/) override { return true; }

 private:
  std::shared_ptr<shared_state> with_;
};

bool is_pipeline_broken(const plan& run, std::size_t pipeline) {
  const auto parts = run.options.split.parts;
  for (auto i = pipeline * parts; i < (pipeline + 1) * parts; ++i) {
    if (run.gone({static_cast<std::uint32_t>(i)})) return true;
  }
  return false;
}

part_holder::part_holder(const stage_context& of, std::shared_ptr<const plan> swarm,
                         member_report from, std::size_t incarnation)
    : of_(&of), swarm_(std::move(swarm)), shared_(std::make_shared<shared_state>()) {
  shared_->is_frozen = from.model.empty();
  shared_->is_outdated = incarnation > 0;
  shared_->adopted = shared_->is_frozen ? tensor(1) : std::move(from.model);
  mesh_ = std::make_shared<plan>(
      plan_of_holders(*swarm_, of.own, of.pipeline, shared_->adopted.size()));
  mesh_->worker = shared_;
  mesh_->strategies = [&](node_id) -> std::unique_ptr<optimizers::strategy> {
    auto honest = std::make_unique<trained_part>(shared_);
    if (!swarm_->lies(of_->node)) return honest;
    return std::make_unique<adversary>(std::move(honest),
                                       attack_of_stages(swarm_->options, of_->own),
                                       conspirator::of(swarm_->options, of_->node));
  };
  if (from.round.value > 0 && incarnation == 0) {
    const auto only_own = [&](std::vector<std::byte>& bytes) {
      std::vector<std::vector<std::byte>> by_member(mesh_->options.nodes);
      by_member[of.pipeline] = std::move(bytes);
      return by_member;
    };
    mesh_->resumed = std::make_shared<checkpoint>(
        checkpoint{from.round, only_own(from.state), only_own(from.memory), only_own(from.extras)});
  }
  node_.emplace(node_id{static_cast<std::uint32_t>(of.pipeline)}, mesh_, incarnation);
}

bool part_holder::is_outdated() const {
  return shared_->is_outdated;
}

bool part_holder::has_lost_progress() const {
  return shared_->has_lost_progress || (shared_->is_outdated && !shared_->is_frozen);
}

void part_holder::propose(tensor parameters, const pass_figures& figures) {
  if (figures.rows > 0) shared_->score = figures.loss;
  shared_->answer = {shared_->is_frozen ? shared_->adopted : std::move(parameters),
                     shared_->adopted,
                     {figures.rows},
                     shared_->score};
}

void part_holder::hear(const messages::letter& what, time_point now, effects& out) {
  const auto parts = static_cast<std::uint32_t>(swarm_->options.split.parts);
  if (what.from.value % parts != of_->part) return;
  const node_id from{what.from.value / parts};
  // The rest of a broken pipeline only keeps up, and must not take a place in a quorum.
  const auto is_untrained = [](const auto& message) {
    if constexpr (requires { message.samples; }) return message.samples.value == 0;
    return false;
  };
  if (is_pipeline_broken(*swarm_, from.value) && std::visit(is_untrained, what.what)) return;
  copy_presence(now);
  effects done;
  node_->hear({from, node_->id(), what.what}, now, done);
  carry_out(done, out);
}

void part_holder::wake(time_point now, effects& out) {
  copy_presence(now);
  effects done;
  // Peers that have finished, or that wait, would send nothing by themselves.
  for (std::uint32_t i = 0; !has_started_ && is_outdated() && i < mesh_->options.nodes; ++i) {
    if (i != of_->pipeline)
      done.letters.push_back({i, {node_->id(), {i}, messages::request_update{{1}}}});
  }
  std::exchange(has_started_, true) ? node_->wake(now, done) : node_->start(now, done);
  carry_out(done, out);
}

node_id part_holder::in_swarm(node_id in_mesh) const {
  return {static_cast<std::uint32_t>(in_mesh.value * swarm_->options.split.parts + of_->part)};
}

/// A peer is gone, or is working, if any stage of its pipeline is.
void part_holder::copy_presence(time_point now) {
  if (mesh_->presence) {
    mesh_->presence->hold(swarm_->presence->held());
    for (std::size_t i = 0; i < mesh_->options.nodes; ++i)
      mesh_->presence->set_gone(i, i != of_->pipeline && is_pipeline_broken(*swarm_, i));
  }
  const auto copy_work = [&](const work_tracker& of_stages, work_tracker& of_pipelines) {
    constexpr messages::duration moment = std::chrono::microseconds(1);
    const auto parts = static_cast<std::uint32_t>(swarm_->options.split.parts);
    const auto stages = static_cast<std::uint32_t>(swarm_->options.nodes);
    of_pipelines.advance_to(now - swarm_->start);
    // The number after the last stands for any.
    for (std::uint32_t i = 0; i <= stages; ++i) {
      if (of_stages.working({i})) of_pipelines.assume_working({i / parts}, moment);
    }
  };
  if (mesh_->work) copy_work(*swarm_->work, *mesh_->work);
  if (mesh_->emulated_work) copy_work(*swarm_->emulated_work, *mesh_->emulated_work);
}

void part_holder::carry_out(effects& done, effects& out) {
  out.again = out.again || done.again;
  for (auto& [slot, letter] : done.letters) {
    const auto to = in_swarm(letter.to);
    out.letters.push_back({to.value, {of_->node, to, std::move(letter.what)}});
  }
  const auto parameters = shared_->is_frozen ? tensor() : shared_->adopted;
  const auto parts = static_cast<std::uint32_t>(swarm_->options.split.parts);
  for (auto& report : done.reports) {
    report.member = of_->node;
    for (auto& one : report.refused) one.peer = in_swarm(one.peer);
    for (auto& one : report.counted) one.peer = in_swarm(one.peer);
    for (auto& one : report.missing) one = in_swarm(one);
    report.disputed.clear();
    for (const auto pipeline : std::exchange(report.senders, {})) {
      if (is_pipeline_broken(*swarm_, pipeline.value)) continue;
      for (std::uint32_t i = 0; i < parts; ++i)
        report.senders.push_back({pipeline.value * parts + i});
    }
    if (report.what == member_report::kind::closed) {
      if (shared_->has_lost_progress)
        of_->warn(run_cause::began_again,
                  "node " + std::to_string(of_->node.value) +
                      " has restarted and has received no newer parameters, so it goes on from its "
                      "last checkpoint, or from the start");
      tasks_.push_back({report.round, true, parameters, std::move(report)});
    } else {
      out.reports.push_back(std::move(report));
    }
  }
  if (const auto round = std::exchange(shared_->called, std::nullopt)) {
    STARLING_ASSERT(tasks_.empty() || tasks_.back().evaluates,
                    "a node leaves a round that its pipeline still trains");
    tasks_.push_back({*round, false, parameters});
  }
}

}  // namespace starling::actors

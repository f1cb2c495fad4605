#include "actors/split/split_plan.hpp"

#include <algorithm>

#include "actors/core/external/work_tracker.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/task/server_plan.hpp"
#include "actors/exchange/shards/exchange_choice.hpp"
#include "actors/exchange/shards/shard_layout.hpp"
#include "aggregation/catalogue/attacks.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::actors {
namespace {

using messages::node_id;
using messages::round_number;

/// A ring for each pipeline, and a mesh for each part. A link's slot is its receiver's number.
class split_topology final : public topology {
 public:
  split_topology(std::size_t count, std::size_t parts) : nodes_(count), parts_(parts) {}

  [[nodiscard]] std::string_view kind() const override { return "mesh"; }
  [[nodiscard]] std::size_t nodes() const override { return nodes_; }
  [[nodiscard]] std::size_t links(node_id /*member*/) const override { return nodes_; }
  void targets(node_id member, round_number /*round*/, std::vector<node_id>& out) const override {
    out.clear();
    for (std::uint32_t i = 0; i < nodes_; ++i) {
      const auto apart = (i + nodes_ - member.value) % parts_;
      if (i / parts_ == member.value / parts_ ? apart == 1 || apart == parts_ - 1 : apart == 0)
        out.push_back({i});
    }
  }
  void sources(node_id member, round_number round, std::vector<node_id>& out) const override {
    targets(member, round, out);
  }
  [[nodiscard]] double mixing_weight(node_id to, node_id from,
                                     round_number /*round*/) const override {
    return to.value % parts_ == from.value % parts_
               ? static_cast<double>(parts_) / static_cast<double>(nodes_)
               : 0;
  }

 private:
  std::size_t nodes_, parts_;
};

/// Without what the stages see to themselves.
swarm_options options_of_holders(swarm_options o) {
  o.nodes = pipelines_of(o);
  o.split = {};
  o.script = {};
  o.adversaries = {};
  o.faults.crashes.clear();
  o.emulate.partitions.clear();
  o.hosts.list.clear();
  return o;
}

void check_split_numbers(const swarm_options& o) {
  using std::to_string;
  constexpr std::size_t stages_max = 1'024;
  if (o.nodes % o.split.parts != 0 || o.nodes > stages_max)
    throw invalid_swarm("split.parts", "swarm.nodes is " + to_string(o.nodes) +
                                           " (accepted: a multiple of the " +
                                           to_string(o.split.parts) + " parts, up to 1024)");
  if (const auto& cut = o.split.blocks;
      cut && (cut->size() != o.split.parts || std::count(cut->begin() + 1, cut->end(), 0U) > 0))
    throw invalid_swarm("split.blocks", "it needs a number for each of the " +
                                            to_string(o.split.parts) +
                                            " parts, of which only the first may be 0");
  const auto chain = messages::parse_chain(o.split.compression);
  if (!chain || chain->delta || chain->sparse != messages::sparsifier::none ||
      chain->values == messages::value_codec::int4)
    throw invalid_swarm("split.compression",
                        (chain ? "'" + o.split.compression + "' would distort the gradient"
                               : "'" + o.split.compression + "' is not known") +
                            " (accepted: none, fp16 or int8:128)");
  if (work_of_stages(o).batch == 0)
    throw invalid_swarm(
        "strategy.batch",
        "the stages of a split model must know the size of a batch (accepted: from 1)");
  try {
    if (!o.hosts.list.empty()) static_cast<void>(residence(o.hosts.list, 0, o.nodes, 0));
  } catch (const std::invalid_argument& why) {
    throw invalid_swarm("hosts.list", why.what());
  }
}

}  // namespace

strategy::local_work work_of_stages(const swarm_options& options) {
  return optimizers::work_of(optimizers::local_optimizer(options.strategy).value());
}

std::shared_ptr<const aggregation::attack> attack_of_stages(const swarm_options& options,
                                                            const plug_ins& own) {
  return own.attack ? own.attack : aggregation::make_attack(options.adversaries.how);
}

std::vector<node_id> nodes_of_host(const swarm_options& options, std::optional<std::size_t> host) {
  std::size_t first = 0;
  for (std::size_t i = 0; i < host.value_or(0); ++i) first += options.hosts.list[i].nodes;
  std::vector<node_id> nodes(host ? options.hosts.list[*host].nodes : options.nodes);
  for (auto& one : nodes) one = {static_cast<std::uint32_t>(first++)};
  return nodes;
}

bool may_spill_parameters(const swarm_options& options) {
  const auto& o = options;
  const auto* plain = std::get_if<server::plain>(&o.server.step);
  return o.script.enabled() && pipelines_of(o) == 1 && plain != nullptr &&
         plain->learning_rate == 1 && o.adversaries.count == 0 && o.aggregation.before.empty() &&
         o.exchange.compression == "none" && !o.compliance.encrypt && o.checkpoint.key.empty() &&
         o.checkpoint.passphrase.empty();
}

plan plan_split(swarm_options options, const plug_ins& own, const run_context& context) {
  options.split.train = options.split.train && (options.script.train || !options.script.enabled());
  if (!options.split.train) {
    options.rounds.max = 1;
    options.checkpoint = {};  // it would replace that of the training
  }
  plan run;
  run.graph = std::make_shared<split_topology>(options.nodes, options.split.parts);
  auto& o = run.options = std::move(options);
  // Its own rows come first: they have the better reasons, and need no finished plan.
  const auto reject_conflicts = [&] {
    for (const auto& row : rejected_combinations()) {
      if (!is_about_split(row)) continue;
      const auto found = find_conflicts({&row, 1}, {run, own, context});
      if (!found.empty()) throw incompatible_settings(found.front());
    }
  };
  place_and_check_nodes(o, own, *run.graph);
  reject_conflicts();
  check_split_numbers(o);

  const auto pipelines = pipelines_of(o);
  const auto f = aggregation::byzantine_max(o.aggregation, pipelines);
  if (pipelines <= 2 * f) {
    throw invalid_swarm("aggregation.byzantine",
                        "a lying stage spoils its whole pipeline, so tolerating " +
                            std::to_string(f) + " takes " + std::to_string(2 * f + 1) +
                            " pipelines: swarm.nodes " +
                            std::to_string((2 * f + 1) * o.split.parts));
  }
  if (std::holds_alternative<rule::automatic>(o.aggregation.rule)) {
    o.aggregation.rule = f > 0 ? rule::options(rule::trimmed_mean{f}) : rule::mean{};
    o.aggregation.byzantine_ratio = 0;
  }
  if (auto first = in_force(o.aggregation); first && !own.rules) {
    run.live.rules = std::make_shared<rule_schedule>(*std::move(first));
    reject_conflicts();
  }
  auto holders = plan_swarm(options_of_holders(o), own, {});
  run.live.rules = holders.live.rules;
  run.live.terms = holders.live.terms;
  run.warnings = std::move(holders.warnings);
  run.causes = std::move(holders.causes);
  check_compatibility({run, own, context});
  return run;
}

plan plan_of_holders(const plan& swarm, const plug_ins& own, std::size_t pipeline,
                     std::size_t dimension) {
  prepared out{plan_swarm(options_of_holders(swarm.options), own, {}), {}, {}, {}};
  auto& mesh = out.run;
  const auto count = mesh.options.nodes;
  mesh.options.hosts.list.resize(count);
  mesh.dimension = dimension;
  mesh.start = swarm.start;
  mesh.counters = swarm.counters;
  mesh.workers = swarm.workers;
  mesh.agreement = swarm.agreement;
  if (swarm.home) {
    mesh.home = std::make_shared<residence>(mesh.options.hosts.list, pipeline, count, 0);
    mesh.presence = std::make_shared<host_presence>(count);
  }
  if (swarm.work) mesh.work = std::make_shared<work_tracker>(count, true);
  if (swarm.emulated_work) mesh.emulated_work = std::make_shared<work_tracker>(count);
  add_server_step(out, own);
  if (count > 1 && (swarm.home || mesh.options.exchange.shards == shard_mode::on))
    add_shard_owners(mesh, own);
  return std::move(mesh);
}

}  // namespace starling::actors

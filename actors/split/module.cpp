#include <algorithm>
#include <numeric>
#include <sstream>

#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/resources/training_memory.hpp"
#include "actors/split/cut_choice.hpp"
#include "actors/split/native_model_driver.hpp"
#include "actors/split/running_split_driver.hpp"
#include "actors/split/split_plan.hpp"
#include "actors/split/stage_checkpoints.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {
namespace {

constexpr auto cut_note = "split.blocks";
/// Measured: the program, its connections, a tokenizer and the buffers of BLAS.
constexpr std::uint64_t split_program_bytes = std::uint64_t{96} << 20U;

std::vector<std::uint64_t> wanted_cut(const swarm_options& o, const plug_ins& own) {
  if (o.split.blocks) return {o.split.blocks->begin(), o.split.blocks->end()};
  std::vector<std::uint64_t> cut;
  std::istringstream recorded(own.resumed ? own.resumed->note(cut_note)
                              : own.split ? own.split->start_cut
                                          : "");
  for (std::uint64_t blocks = 0; recorded >> blocks; recorded.ignore()) cut.push_back(blocks);
  return cut;
}

std::uint64_t memory_for_stages(std::uint64_t declared, std::uint64_t available) {
  const auto bytes = declared > 0 ? std::min(declared, available) : available;
  return bytes - std::min(bytes, split_program_bytes);
}

cut_choice agree_on_cut(const plan& run, const plug_ins& own, split_model& model) {
  const auto& o = run.options;
  const auto& inputs = *own.split;
  const auto wanted = wanted_cut(o, own);
  // In one process all stages are equally fast, and the cut must not depend on the clock.
  auto mine = model.offer(inputs.host && wanted.empty());
  mine.cut = wanted;
  if (mine.memory == 0)
    mine.memory = memory_for_stages(inputs.host ? o.hosts.list[*inputs.host].memory : 0,
                                    optimizers::measure_memory().bytes);
  auto offers = inputs.host ? inputs.meet(mine) : std::map<std::size_t, host_offer>{{0, mine}};
  auto chosen = choose_cut(run, offers, inputs.host.has_value());
  if (!wanted.empty() && !std::ranges::equal(wanted, chosen.cut))
    throw invalid_swarm("split.blocks", "the other hosts have [" + cut_text(chosen.cut) +
                                            "], and this one's file or checkpoint has others");
  const auto shape = [](const optimizers::model_profile& of) {
    return std::tuple(of.blocks, of.activations, of.block.parameters, of.block.trained);
  };
  if (shape(mine.model) != shape(chosen.common.model))
    throw invalid_swarm("split.parts", "the other hosts have a model of another shape");
  for (const auto& [host, why] : chosen.shortages) {
    if (host == inputs.host.value_or(0) || run.liars_tolerated({1}) == 0)
      throw invalid_swarm("split.parts", why, {run_cause::out_of_memory});
  }
  return chosen;
}

void resume_split(plan& run, const plug_ins& own, const prepared& out) {
  run.resumed = own.resumed;
  if (out.data.train) record_data(run, *out.data.train);
  prepare_resume(run);
  if (!run.resumed) return;
  if (run.resumed->note(cut_note) != run.checkpoint_notes[cut_note] &&
      (own.server || server_moments(run.options) > 0))
    throw invalid_swarm("split.blocks",
                        "the server optimizer's state is saved by part, so the cut must stay [" +
                            run.resumed->note(cut_note) + ']');
  auto unsplit = run.options;
  unsplit.split = {};
  if (pipelines_of(run.options) > 1 && !in_lockstep(unsplit))
    run.warn(run_cause::result_warning,
             "the result may differ from that of an uninterrupted run, because messages under way "
             "were not saved");
}

void forecast_split(memory_forecast& out, const plug_ins& own) {
  const auto& o = out.known.run.options;
  if (o.script.enabled())
    throw invalid_swarm(
        "script.file",
        "only the script knows its model; the run prints the cut and its memory when it starts");
  const auto model = native_split_model(o, own, {});
  auto offer = model->offer(false);
  offer.cut = wanted_cut(o, own);
  const auto& hosts = o.hosts.list;
  std::map<std::size_t, host_offer> offers;
  for (std::size_t i = 0; i < std::max<std::size_t>(1, hosts.size()); ++i) {
    offer.memory = hosts.empty() ? memory_for_stages(0, optimizers::measure_memory().bytes)
                                 : memory_for_stages(hosts[i].memory, std::uint64_t{1} << 50U);
    offers[i] = offer;
  }
  const auto chosen = choose_cut(out.known.run, offers, !hosts.empty());
  model->agree(offer, out.known);
  out.sizes = workload_of_clients(out.known.learned->dimension());
  out.stages = chosen.stages;
  out.left_out = "the text";
  for (const auto& entry : chosen.shortages) out.warnings.push_back(entry.second);
  const auto estimate = [&](std::optional<std::size_t> host) {
    memory_estimate sum{.program = split_program_bytes};
    for (const auto node : nodes_of_host(o, host))
      sum.models += chosen.stages[node.value % o.split.parts].bytes;
    return sum;
  };
  out.one_process = estimate(std::nullopt);
  for (std::size_t i = 0; i < hosts.size(); ++i) out.hosts.push_back(estimate(i));
}

}  // namespace

prepared prepare_split(swarm_options options, const plug_ins& given) {
  auto own = given;
  if (!own.split) own.split = std::make_shared<split_inputs>();
  const auto& inputs = *own.split;
  prepared out{plan_split(std::move(options), own, {}), {}, {}, {}};
  auto& run = out.run;
  const auto& o = run.options;
  if (!inputs.model && o.script.enabled())
    throw invalid_swarm("script.file",
                        "only `starling run` and `starling node` start the stages of a script");
  const auto nodes = nodes_of_host(o, inputs.host);
  const auto model = inputs.model ? inputs.model : native_split_model(o, own, nodes);
  const auto chosen = agree_on_cut(run, own, *model);
  model->agree(chosen.common, out);
  if (inputs.on_news) {
    inputs.on_news("split: the parts have " + cut_text(chosen.cut) +
                   " blocks; the largest needs about " +
                   optimizers::byte_size_text(
                       std::ranges::max(chosen.stages, {}, &stage_forecast::bytes).bytes));
  }
  if (const auto work = work_of_stages(o); std::min(work.micro_batches, work.batch) < o.split.parts)
    run.warn(run_cause::unusual_setting,
             "with fewer strategy.micro_batches than split.parts, the stages mostly wait for each "
             "other; use several for each part");

  const auto stages = std::make_shared<running_split>(inputs.host ? nullptr : out.learned);
  run.split = stages;
  run.checkpoint_notes[cut_note] = cut_text(chosen.cut);
  resume_split(run, own, out);
  for (const auto node : nodes) {
    auto& one = stages->add(node);
    one.pipeline = node.value / o.split.parts;
    one.part = node.value % o.split.parts;
    one.range = optimizers::part_of_cut(chosen.cut, one.part);
    one.activations = chosen.common.model.activations;
    one.own = own;
    one.checkpoint_round = one.reported = run.rounds_before();
    if (run.resumed && !run.resumed->states[node.value].empty() &&
        checkpoints_of(one, run.rounds_before()).empty())
      throw invalid_swarm(
          "--resume",
          "the files of node " + std::to_string(node.value) + " for round " +
              std::to_string(run.rounds_before()) +
              " are missing: they belong in the folder CHECKPOINT.parts beside it, and with "
              "another cut they must be copied from the host that had these blocks");
    one.made = model->make_stage(node, one.range);
  }
  // It sizes the queues between hosts, and a single pipeline sends no parameters.
  if (pipelines_of(o) > 1)
    run.dimension =
        std::ranges::max(stages->summaries(), {}, &stage_summary::parameters).parameters;
  run.held_out_examples = chosen.common.held_out;
  run.live.nodes = o.nodes;
  run.live.rounds_max = o.rounds.max;
  run.live.population = std::make_shared<population_schedule>(o.population);
  run.live.check = [](const auto&...) {
    return std::string("the nodes and the rule of a split model cannot change while it runs");
  };
  run.live.gate->begun({run.rounds_before()});
  return out;
}

void register_split(registry& into) {
  into.plan_split = plan_split;
  into.prepare_split = prepare_split;
  into.forecast_split = forecast_split;
  into.workload_rejections.add(reject_with_split);
  into.workload_warnings.add(warn_with_split);
}

}  // namespace starling::actors

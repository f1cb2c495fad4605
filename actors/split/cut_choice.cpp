#include "actors/split/cut_choice.hpp"

#include <algorithm>
#include <numeric>

#include "actors/core/resources/training_memory.hpp"
#include "actors/split/packet_values.hpp"
#include "actors/split/split_plan.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {
namespace {

using offers_by_host = std::map<std::size_t, host_offer>;

optimizers::stage_load load_of_stages(const swarm_options& o) {
  const auto work = work_of_stages(o);
  const auto pipelines = static_cast<double>(pipelines_of(o));
  const double moments = std::visit(
      [](const auto& how) {
        if constexpr (requires { how.momentum; }) return how.momentum != 0 ? 1 : 0;
        return 2;
      },
      o.strategy);
  // The adopted and the trained parameters, and the gradient. A script has its own besides, and
  // probably Adam's moments.
  double copies = (o.script.enabled() ? 7 : 3 + moments) + 2 * server_moments(o);
  if (pipelines > 1) copies += pipelines;  // its last update, and those of its peers
  if (o.evaluation.every > 1) copies += 1;
  return {o.split.parts, work.batch, std::min(work.batch, work.micro_batches), copies,
          o.script.enabled() ? 1.0 : 2.0};
}

/// Null if there is none. Of equally common ones, the first.
const host_offer* commonest(const std::vector<const host_offer*>& all, const auto& key_of) {
  const auto count = [&](const host_offer* one) {
    return std::ranges::count(all, key_of(one), key_of);
  };
  return all.empty() ? nullptr : *std::ranges::max_element(all, {}, count);
}

void check_model_size(const swarm_options& o, const optimizers::model_profile& model) {
  using std::to_string;
  constexpr std::uint64_t blocks_max = 4'096;
  if (model.blocks + 1 < o.split.parts || model.blocks > blocks_max)
    throw invalid_swarm(
        "split.parts",
        "the model has " + to_string(model.blocks) +
            " blocks (accepted: at most one part more than blocks, and 4096 blocks)");
  if (model.activations == 0 ||
      model.activations > packet_values_max / micro_batch_size(work_of_stages(o)))
    throw invalid_swarm(
        "strategy.micro_batches",
        "the activations of one micro-batch exceed 64 MiB; raise it, or lower strategy.batch");
}

std::vector<optimizers::stage_capacity> capacities_of(const plan& run, const offers_by_host& offers,
                                                      bool on_hosts) {
  const auto parts = run.options.split.parts;
  std::vector<std::vector<optimizers::stage_capacity>> holders(parts);
  for (const auto& [host, offer] : offers) {
    const auto nodes = nodes_of_host(run.options, on_hosts ? std::optional(host) : std::nullopt);
    // Where stages share their memory, a cut changes little about the sum.
    const double bytes = nodes.size() >= parts ? 1e18
                                               : static_cast<double>(offer.memory) /
                                                     static_cast<double>(nodes.size());
    for (const auto node : nodes) {
      const auto ends = node.value % parts == 0 ? offer.model.ends.nanoseconds : 0;
      holders[node.value % parts].push_back(
          {1e-9 * static_cast<double>(offer.model.block.nanoseconds),
           1e-9 * static_cast<double>(ends), std::max(1.0, bytes)});
    }
  }
  std::vector<optimizers::stage_capacity> all;
  for (auto& of_part : holders) {
    if (of_part.empty())
      throw invalid_swarm("hosts.list",
                          "no host of part " + std::to_string(all.size()) + " has come",
                          {run_cause::hosts_missing});
    const auto doubted = std::min(run.liars_tolerated({1}), (of_part.size() - 1) / 2);
    const auto worst = [&](auto order, auto field) {
      std::ranges::sort(of_part, order, field);
      return of_part[doubted].*field;
    };
    using optimizers::stage_capacity;
    all.push_back({worst(std::greater(), &stage_capacity::block_seconds),
                   worst(std::greater(), &stage_capacity::ends_seconds),
                   worst(std::less(), &stage_capacity::bytes)});
  }
  return all;
}

}  // namespace

std::string cut_text(std::span<const std::size_t> cut) {
  std::string text;
  for (const auto blocks : cut) text += (text.empty() ? "" : ", ") + std::to_string(blocks);
  return text;
}

cut_choice choose_cut(const plan& run, const offers_by_host& offers, bool on_hosts) {
  const auto& o = run.options;
  const auto nodes_of = [&](std::size_t host) {
    return nodes_of_host(o, on_hosts ? std::optional(host) : std::nullopt);
  };
  const auto capacities = capacities_of(run, offers, on_hosts);
  std::vector<const host_offer*> with_data, with_cut;
  for (const auto& [host, offer] : offers) {
    if (std::ranges::any_of(nodes_of(host),
                            [&](auto node) { return node.value % o.split.parts == 0; }))
      with_data.push_back(&offer);
    if (!offer.cut.empty() || run.liars_tolerated({1}) > 0) with_cut.push_back(&offer);
  }
  cut_choice out;
  out.common = *commonest(with_data, [](const host_offer* one) {
    const auto& [blocks, activations, block, ends] = one->model;
    return std::tuple(one->vocabulary, one->tokenizer, blocks, activations, block.parameters,
                      block.trained, block.kept, ends.parameters, ends.trained, ends.kept);
  });
  const auto& model = out.common.model;
  check_model_size(o, model);
  const auto load = load_of_stages(o);
  const auto* given = commonest(with_cut, [](const host_offer* one) { return one->cut; });
  const bool is_given = given != nullptr && !given->cut.empty();
  out.cut = is_given ? std::vector<std::size_t>(given->cut.begin(), given->cut.end())
                     : optimizers::choose_cut(model, load, capacities);
  if (out.cut.size() != o.split.parts || std::ranges::max(out.cut) > model.blocks ||
      std::reduce(out.cut.begin(), out.cut.end()) != model.blocks)
    throw invalid_swarm("split.blocks", "the numbers must add up to the model's " +
                                            std::to_string(model.blocks) + " blocks");

  const auto idle = optimizers::idle_shares(out.cut, capacities, load.micro_batches);
  // Only now, because hosts of all releases must choose the same cut.
  auto real_load = load;
  if (may_spill_parameters(o)) real_load.copies = 4.5;
  for (std::size_t part = 0; part < out.cut.size(); ++part) {
    const auto bytes =
        std::min(1e15, optimizers::stage_bytes(model, real_load, part, out.cut[part]));
    out.stages.push_back({optimizers::part_of_cut(out.cut, part).first_block, out.cut[part],
                          static_cast<std::uint64_t>(bytes), idle[part]});
  }
  for (const auto& [host, offer] : offers) {
    std::uint64_t needed = 0;
    for (const auto node : nodes_of(host)) needed += out.stages[node.value % o.split.parts].bytes;
    if (needed <= offer.memory) continue;
    out.shortages[host] =
        (is_given ? "with the blocks [" : "no cut fits: even with the blocks [") +
        cut_text(out.cut) + "], " +
        (on_hosts ? "host " + o.hosts.list[host].name : "this process") + " needs " +
        optimizers::byte_size_text(needed) + " and has " +
        optimizers::byte_size_text(offer.memory) +
        "; use more hosts and parts, more strategy.micro_batches, model.recompute or LoRA";
  }
  return out;
}

}  // namespace starling::actors

#include "actors/split/stage_checkpoints.hpp"

#include <algorithm>
#include <numeric>

namespace starling::actors {
namespace {

using messages::stage_checkpoint;

/// Its units, and last the node's own state.
std::vector<std::string> entry_names(const stage_context& of) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < of.range.blocks; ++i)
    names.push_back("block-" + std::to_string(of.range.first_block + i));
  if (of.range.has_ends) names.emplace_back("ends");
  names.push_back("stage-" + std::to_string(of.part));
  return names;
}

void exchange_node_state(optimizers::state& s, member_report& report) {
  for (auto* bytes : {&report.state, &report.memory, &report.extras}) {
    std::uint64_t size = bytes->size();
    s.exchange(size);
    if (s.reading() && size > s.left()) return s.refuse();
    bytes->resize(size);
    s.exchange(*bytes);
  }
}

void exchange_size(optimizers::state& s, std::uint64_t size) {
  auto stored = size;
  s.exchange(stored);
  if (stored != size) s.refuse();
}

}  // namespace

std::vector<stage_checkpoint> checkpoints_of(const stage_context& of, std::uint64_t round_max) {
  const auto& store = of.own.split->store;
  if (!store) return {};
  const auto names = entry_names(of);
  auto all = store->list(of.pipeline, names.back());
  for (const auto& name : names) {
    const auto with_it = store->list(of.pipeline, name);
    std::erase_if(all, [&](const auto& one) {
      return one.round.value > round_max || std::ranges::count(with_it, one) == 0;
    });
  }
  std::ranges::sort(all, {}, [](const auto& one) { return std::pair(one.round, one.tag); });
  return all;
}

void save_stage(stage_context& of, stage_checkpoint as, const messages::tensor& parameters,
                member_report& closed) {
  auto& store = *of.own.split->store;
  const auto names = entry_names(of);
  // The one before this is the last that all stages are known to have.
  const auto earlier = checkpoints_of(of, as.round.value - 1);
  for (const auto& old : earlier) {
    if (old.round.value >= std::min(earlier.back().round.value, of.checkpoint_round.load())) break;
    for (const auto& name : names) store.remove({of.pipeline, old, name});
  }
  const auto units = of.made.model->units();
  for (std::size_t i = 0, at = 0; i < units.size(); at += units[i++]) {
    store.write({of.pipeline, as, names[i]}, [&](optimizers::state& s) {
      exchange_size(s, units[i]);
      of.made.model->visit(parameters, at, units[i],
                           [&](auto piece) { s.write(std::as_bytes(piece)); });
      of.made.model->exchange(i, s);
    });
  }
  store.write({of.pipeline, as, names.back()}, [&](auto& s) { exchange_node_state(s, closed); });
}

member_report restore_stage(stage_context& of, stage_checkpoint from) {
  const auto& store = *of.own.split->store;
  const auto names = entry_names(of);
  const auto units = of.made.model->units();
  member_report saved;
  saved.round = from.round;
  // Another reset would load the model again, and allocate a second optimizer state.
  if (!of.has_optimizer) saved.model = of.made.model->reset();
  if (const auto size = std::reduce(units.begin(), units.end()); saved.model.size() != size)
    saved.model = messages::tensor::uninitialised(size);
  for (std::size_t i = 0, at = 0; i < units.size(); at += units[i++]) {
    store.read({of.pipeline, from, names[i]}, [&](optimizers::state& s) {
      exchange_size(s, units[i]);
      s.exchange(saved.model.mutate().subspan(at, units[i]));
      of.made.model->exchange(i, s);
    });
  }
  saved.model = of.made.model->keep(std::move(saved.model));
  store.read({of.pipeline, from, names.back()}, [&](auto& s) { exchange_node_state(s, saved); });
  return saved;
}

}  // namespace starling::actors

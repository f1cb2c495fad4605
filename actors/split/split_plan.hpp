#pragma once

#include "actors/core/compatibility/table.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

inline std::size_t pipelines_of(const swarm_options& options) {
  return options.nodes / options.split.parts;
}
strategy::local_work work_of_stages(const swarm_options& options);
/// The most examples in one.
inline std::size_t micro_batch_size(const strategy::local_work& work) {
  return (work.batch + work.micro_batches - 1) / work.micro_batches;
}
std::shared_ptr<const aggregation::attack> attack_of_stages(const swarm_options& options,
                                                            const plug_ins& own);
/// The nodes of a host; all without one.
std::vector<messages::node_id> nodes_of_host(const swarm_options& options,
                                             std::optional<std::size_t> host);

/// The rows of the compatibility table for `split.parts`.
void reject_with_split(std::vector<incompatibility>& rows);
bool is_about_split(const incompatibility& row);
void warn_with_split(std::vector<incompatibility>& rows);

/// `plan_swarm` for a split model. Its rules aggregate one update of each pipeline.
plan plan_split(swarm_options options, const plug_ins& own, const run_context& context);

/// The mesh of one part's holders, as the one in `pipeline` sees it. It has no strategies.
plan plan_of_holders(const plan& swarm, const plug_ins& own, std::size_t pipeline,
                     std::size_t dimension);

/// Whether a round hands a script's parameters back as they are, and they may lie in a plain file.
/// Its host then need not hold them in memory.
bool may_spill_parameters(const swarm_options& options);

}  // namespace starling::actors

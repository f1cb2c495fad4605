#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/program/member/part_member.hpp"

namespace starling::programs {

/// A site as the swarm describes it.
struct planned_site {
  std::string name;
  dataset::csv table{};  ///< Without a path, it has none.
};

/// The sites, in the order of the sites axis: the hosts that have a node; or else those of
/// `own.program`; or else the tables of `data.path`; or else `swarm.nodes` sites without tables.
///
/// Throws: invalid_swarm.
[[nodiscard]] std::vector<planned_site> sites_of(const swarm_options& options,
                                                 const actors::plug_ins& own);

/// A star of the sites around the centre, as yet without `plan::program`. Throws: invalid_swarm.
[[nodiscard]] actors::plan plan_of_program(swarm_options options, const actors::plug_ins& own);

/// Without `program`, which the file decides.
[[nodiscard]] run_terms terms_of(const actors::plan& run, const std::vector<planned_site>& sites);

/// A site is named after its file, up to the first dot; up to the last if that tells them apart.
[[nodiscard]] std::vector<std::string> site_names(const std::vector<std::filesystem::path>& tables);

}  // namespace starling::programs

#pragma once

#include <memory>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/program/swarm/program_process_driver.hpp"
#include "deploy/report/figures/report_input.hpp"

// The steps of a run whose swarm has a federated program.

namespace starling::deploy {

/// Rejects every key that a program would ignore, and plans its star. Throws: invalid_swarm.
[[nodiscard]] actors::plan plan_program(const swarm_options& options, const actors::plug_ins& own);

/// `programs::install_in_process` with policies in YAML. Throws: invalid_swarm.
std::shared_ptr<prometheus::Collectable> install_program(actors::plan& run,
                                                         const actors::plug_ins& own,
                                                         programs::process_context context);

/// Turns the centre's outputs into results, and adds their files to the report. A result such as
/// "no convergence" makes the run a failure. Returns the results' warnings.
std::vector<std::string> present_program(report_input& report);

}  // namespace starling::deploy

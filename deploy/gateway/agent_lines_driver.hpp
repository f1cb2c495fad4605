#pragma once

#include "actors/core/plan/plan.hpp"
#include "actors/edge/gateway/gateway_driver.hpp"
#include "actors/metrics/agent_metrics_driver.hpp"

namespace starling::deploy {

/// Opens the line to each agent whose node lives in this process, and starts those that are
/// emulated. `tell` is called one at a time, also while the swarm runs.
///
/// Throws: invalid_swarm; std::runtime_error where an emulator does not start.
std::shared_ptr<actors::agent_metrics> attach_agents(
    const actors::plan& run, const std::function<void(const std::string&, bool problem)>& tell);

/// After the run: sends its model to the attached agents, for at most `time_max`.
void deliver_final_model(actors::gateway& boards, const messages::tensor& model,
                         messages::duration time_max, const std::atomic<bool>* interrupt);

}  // namespace starling::deploy

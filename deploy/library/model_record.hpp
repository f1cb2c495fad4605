#pragma once

#include <string>

#include "actors/core/swarm/prepare.hpp"
#include "deploy/report/figures/report_input.hpp"

namespace starling::deploy {

/// Adds to `report` what it takes to use the run's model later: the metadata of model.safetensors
/// (layers, names, unit factors, scaling, training range) and held_out.json beside it.
/// `host`: empty unless this process is one of several hosts.
void record_model(const swarm_options& options, const actors::plug_ins& own,
                  const actors::prepared& ready, const std::string& host, report_input& report);

/// The options with the table that `--data` gives the host of this name. `data` may be empty.
swarm_options with_own_table(swarm_options options, const std::string& host,
                             const std::string& data);

/// Puts the guarantee into the metadata of the model file, in place of an earlier one.
void record_privacy(const privacy_summary& privacy, report_input& report);

}  // namespace starling::deploy

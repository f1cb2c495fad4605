#pragma once

#include <string>

#include "deploy/config/defaults.hpp"

// Where the defaults for tables apply. Each sees the values of the rows above it.

namespace starling::deploy {

/// `data.reader`, unless that is only the default.
reader_version stated_reader(const swarm_options& o);
/// Reader 1 or 2, which only continue what was stored.
bool has_earlier_reader(const swarm_options& o);

/// Any training or search that reads a table, but no federated program.
bool trains_on_table(const swarm_options& o, swarm_use use);
/// The library's own learners train on a table, and nothing is declared as in a private run.
bool learns_from_table(const swarm_options& o, swarm_use use);

bool may_count_nodes(const swarm_options& o, swarm_use use);
/// Those of the hosts, or one for each table.
std::string counted_nodes(const swarm_options& o);

bool may_choose_split(const swarm_options& o, swarm_use use);
bool may_validate(const swarm_options& o, swarm_use use);
bool may_detect_regression(const swarm_options& o, swarm_use use);
bool may_choose_topology(const swarm_options& o, swarm_use use);
std::string topology_for_table(const swarm_options& o);
bool may_choose_layers(const swarm_options& o, swarm_use use);
bool may_choose_activation(const swarm_options& o, swarm_use use);
bool may_choose_optimizer(const swarm_options& o, swarm_use use);
bool has_chosen_optimizer(const swarm_options& o, swarm_use use);
bool may_scale_decay(const swarm_options& o, swarm_use use);
bool may_scale_batch(const swarm_options& o, swarm_use use);
bool may_choose_length(const swarm_options& o, swarm_use use);

}  // namespace starling::deploy

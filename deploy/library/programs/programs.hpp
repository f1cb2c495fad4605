#pragma once

// <starling/programs.hpp>: federated programs, from recording to running, and their components.

#include "actors/core/reports/program_outcome.hpp"
#include "actors/program/components/bundled_components.hpp"
#include "actors/program/components/contract.hpp"
#include "actors/program/components/registry.hpp"
#include "actors/program/part/local_run.hpp"
#include "actors/program/roles/data_source.hpp"
#include "actors/program/roles/roles.hpp"
#include "actors/program/roles/saved_values.hpp"
#include "actors/program/swarm/local_release_driver.hpp"
#include "actors/program/swarm/program_inputs.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/compiler/compiler.hpp"
#include "optimizers/programs/recorder/control.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/recorder/slots.hpp"

#pragma once

// All that a program needs to spawn swarms, and to do all else that `starling` does.
//
// `using namespace starling;` is enough, and as far as it should go. What one writes down comes
// from model::, strategy::, dataset::, rule:: and so on; what one implements, from the folders:
// optimizers::model, optimizers::strategy, aggregation::rule, actors::topology. With
// `using namespace starling::optimizers;` as well, `model` would mean both.

// Programs may count on these.
#include <algorithm>
#include <cmath>
#include <numeric>
#include <span>
#include <string>
#include <vector>

#include "aggregation/catalogue/rules.hpp"
#include "deploy/library/described_swarm.hpp"
#include "deploy/library/program.hpp"
#include "deploy/library/saved_model.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "deploy/report/verify_run.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/models/predictor.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"
#include "optimizers/reinforcement/environment.hpp"

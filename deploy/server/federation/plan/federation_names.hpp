#pragma once

#include "actors/federation/format/run_results.hpp"

namespace starling::deploy::federation {

// The routes, pages and commands speak of plans, orders and results as the actors do.
using namespace actors::federation;  // NOLINT(google-build-using-namespace)

}  // namespace starling::deploy::federation

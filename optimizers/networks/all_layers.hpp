#pragma once

// <starling/layers.hpp>: what a network with layers of one's own is made of. `read_layers` makes
// the library's from their words; `gradient_error` checks one's own.

#include "optimizers/core/layers/layer.hpp"
#include "optimizers/networks/build_network.hpp"
#include "optimizers/networks/layers/gradient_error.hpp"
#include "optimizers/networks/network.hpp"
#include "optimizers/networks/stack/layer_text.hpp"
#include "optimizers/networks/stack/residual.hpp"

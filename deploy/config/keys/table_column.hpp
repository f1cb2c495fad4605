#pragma once

#include "deploy/config/value.hpp"
#include "optimizers/options.hpp"

// What swarm files say of the columns of a table and of its classes.

namespace starling::deploy {

/// `age`, `-name`, `sex: text` or `height: 0.01`.
value<dataset::column> column();

/// `age: [40, 12]`.
value<dataset::given_scale> given_scale();

/// `none`, `balanced`, `[fraud: 20]` or `{fraud: 20}`.
value<strategy::class_weighting> class_weighting();

}  // namespace starling::deploy

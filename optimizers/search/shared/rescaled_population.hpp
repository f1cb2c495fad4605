#pragma once

#include <memory>

#include "optimizers/search/shared/point_source.hpp"

namespace starling::optimizers {

/// The widest coordinate of a box over the narrowest that is not fixed.
double width_ratio(const search_space& box);

/// A population for an island that searches in the unit box, and tells and hears points of the
/// task's own. At least one coordinate must not be fixed.
std::unique_ptr<population> rescaled_population(const point_source::factory& make,
                                                population_task task);

}  // namespace starling::optimizers

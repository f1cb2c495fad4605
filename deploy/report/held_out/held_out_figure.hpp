#pragma once

#include <string>

#include "optimizers/core/metrics/held_out_figures.hpp"

namespace starling::deploy {

/// A confusion matrix with the accuracy of each class; of more classes than a matrix has room for
/// those with the lowest accuracy. Where the target is a number: the errors. Empty without figures.
std::string held_out_figure(const held_out_figures* figures);

/// Each node's own model beside the joint one; empty where they have none.
std::string personal_figure(const std::vector<personal_result>& all);

/// The result at each site, beside what the site reaches alone; empty without sites.
std::string sites_figure(const std::vector<personal_result>& all);

}  // namespace starling::deploy

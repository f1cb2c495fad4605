#pragma once

#include <cstddef>
#include <vector>

#include "messages/types/random.hpp"

namespace starling::optimizers {

/// One of them, each as often as its share to the power of 1 / temperature says.
std::size_t draw_token(std::vector<float> shares, double temperature,
                       messages::random_source& random);

}  // namespace starling::optimizers

#include "optimizers/core/models/token_draw.hpp"

#include <algorithm>
#include <cmath>

namespace starling::optimizers {

std::size_t draw_token(std::vector<float> shares, double temperature,
                       messages::random_source& random) {
  const auto largest = std::ranges::max_element(shares);
  if (temperature == 0) return static_cast<std::size_t>(largest - shares.begin());
  const auto most = static_cast<double>(*largest);
  double all = 0;
  for (float& share : shares) {
    share = static_cast<float>(std::pow(static_cast<double>(share) / most, 1 / temperature));
    all += static_cast<double>(share);
  }
  double left = random.uniform() * all;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    left -= static_cast<double>(shares[i]);
    if (left < 0) return i;
  }
  return static_cast<std::size_t>(largest - shares.begin());
}

}  // namespace starling::optimizers

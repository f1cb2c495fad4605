#include "actors/program/roles/noisy_sums_driver.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <stdexcept>

#include "actors/program/wire/masked_sums.hpp"
#include "messages/security/stream/fresh_key_driver.hpp"
#include "optimizers/programs/graph/data_calls.hpp"

namespace starling::programs {

tensor_type noisy_sums_type(const node& call) {
  const auto bounds = numbers_of(call, "bounds");
  const auto edges = numbers_of(call, "edges");
  const auto groups = std::ssize(texts_of(call, "groups"));
  const bool bounded =
      bounds.size() == 2 && std::isnormal(bounds[1] - bounds[0]) && bounds[0] < bounds[1];
  if (texts_of(call, "columns").size() != (groups > 0 ? 2U : 1U) || (!bounds.empty() && !bounded) ||
      !std::ranges::is_sorted(edges))
    throw std::runtime_error(describe(call) + " has wrong attributes");
  return {element::float64,
          {std::max<std::int64_t>(groups, 1), bounded ? 3 : std::ssize(edges) + 1}};
}

tensor noisy_sums(const node& call, std::span<const double> groups,
                  std::span<const double> values) {
  const auto type = noisy_sums_type(call);
  const auto bounds = numbers_of(call, "bounds");
  const auto edges = numbers_of(call, "edges");
  const bool grouped = !texts_of(call, "groups").empty();
  std::vector<double> sums(static_cast<std::size_t>(number_count(type)));
  for (std::size_t row = 0; row < values.size(); ++row) {
    const double x = values[row], group = grouped ? groups[row] : 0;
    if (std::isnan(x) || !(group < static_cast<double>(type.shape[0]))) continue;
    const auto own = sums.begin() + static_cast<std::int64_t>(group) * type.shape[1];
    if (bounds.empty()) {
      ++own[std::ranges::upper_bound(edges, x) - edges.begin()];
      continue;
    }
    const double z = std::clamp(2 * (x - bounds[0]) / (bounds[1] - bounds[0]) - 1, -1.0, 1.0);
    own[0] += 1;
    own[1] += z;
    own[2] += 2 * z * z - 1;
  }
  constexpr double rounding_allowance = 1.001;  // for the grid of the discrete noise
  messages::key_stream entropy(messages::fresh_stream_key());
  add_sum_noise(rounding_allowance * noise_of(call) * (bounds.empty() ? 1 : std::numbers::sqrt3),
                entropy, sums);
  return make_tensor(type.elements, type.shape, sums);
}

}  // namespace starling::programs

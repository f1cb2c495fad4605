#include "optimizers/privacy/accounting/pld.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

#include "optimizers/privacy/accounting/loss_composition.hpp"
#include "optimizers/privacy/accounting/loss_distribution.hpp"
#include "optimizers/privacy/accounting/loss_tails.hpp"

namespace starling::optimizers {
namespace {

constexpr pld_bound no_pld_bound{.epsilon = std::numeric_limits<double>::infinity()};

/// The fraction of delta that each of the truncated tails may take.
constexpr double pld_tail_share = 1e-5;
/// Above this fraction of delta, rounding errors are worth a second, tilted composition.
constexpr double pld_rounding_share_max = 2e-3;
/// Rounding errors in one step's masses grow with the steps, and are not tracked beyond this.
constexpr double pld_steps_max = 1e9;
/// Keeps the tails of one step far from underflow.
constexpr double pld_delta_min = 1e-200;
constexpr double pld_loss_max = 1e9;

double pld_points_max(std::size_t entries) {
  return static_cast<double>(std::bit_floor(std::clamp<std::size_t>(
      (std::size_t{1} << 22U) / entries, std::size_t{1} << 13U, std::size_t{1} << 20U)));
}

/// The grid adds about spacing² / 6 to the variance of a step. A power of two keeps losses exact,
/// and keeps the grid the same while a history grows.
double preferred_loss_spacing(double step_deviation) {
  return std::exp2(std::floor(std::log2(std::clamp(step_deviation / 12, 0x1p-30, 0x1p-6))));
}

/// Returns no points if the window from `low` to `high` needs more than `points_max`.
loss_window window_between(double low, double high, double spacing, double points_max) {
  const double first = std::floor(low / spacing) - 1;
  const double points = std::ceil(high / spacing) - first + 2;
  if (!(points <= points_max) || !(std::abs(first) < 0x1p52)) return {};
  return {.spacing = spacing,
          .first = static_cast<std::int64_t>(first),
          .size = std::bit_ceil(static_cast<std::size_t>(std::max(points, 4.0)))};
}

/// One direction of the neighbouring relation, on one grid.
struct pld_direction {
  pld_direction(std::vector<loss_distribution> all, double grid, double delta)
      : parts(std::move(all)),
        spacing(grid),
        tails(parts, grid),
        low(tails.lower(delta * pld_tail_share)),
        high(tails.upper(delta * pld_tail_share)) {}

  [[nodiscard]] pld_bound bound(double delta, double points_max) const {
    double left = delta * (1 - pld_tail_share);
    for (const auto& part : parts) left -= static_cast<double>(part.steps) * part.infinite;
    auto window = window_between(low, high, spacing, points_max);
    if (window.size == 0 || !(left > 0)) return no_pld_bound;
    auto best = compose_losses(parts, window, left);
    if (best.rounding_share > pld_rounding_share_max) {
      const double tilt = tails.tilt_towards(delta);
      const double end = std::min(tails.upper(1e-9, tilt), low + (points_max - 8) * spacing);
      window = window_between(low, std::max(high, end), spacing, points_max);
      window.tilt = tilt;
      const auto tilted = window.size == 0 ? best : compose_losses(parts, window, left);
      if (tilted.epsilon < best.epsilon) best = tilted;
    }
    return {.epsilon = best.epsilon, .is_tight = best.rounding_share <= pld_rounding_share_max};
  }

  std::vector<loss_distribution> parts;
  double spacing;
  loss_tails tails;
  double low;
  double high;
};

/// Coarsens the grid until the composition fits in the limit on points.
pld_bound pld_on_fitting_grid(std::span<const gaussian_steps> history,
                              std::span<const loss_extent> extents, double spacing, double delta) {
  const double points_max = pld_points_max(history.size());
  double width = 0;
  for (const auto& extent : extents) width = std::max(width, 2 * (extent.high - extent.low));
  const double preferred = spacing;
  for (int attempt = 0; attempt < 4 && width < pld_loss_max; ++attempt) {
    while (width / spacing > points_max - 8) spacing *= 2;
    std::vector<loss_distribution> removals;
    std::vector<loss_distribution> additions;
    for (std::size_t i = 0; i < history.size(); ++i) {
      auto both = discretise_loss(history[i], extents[i], spacing);
      removals.push_back(std::move(both.removal));
      additions.push_back(std::move(both.addition));
    }
    const pld_direction removal(std::move(removals), spacing, delta);
    const pld_direction addition(std::move(additions), spacing, delta);
    width = std::max(removal.high - removal.low, addition.high - addition.low);
    if (!(width / spacing <= points_max - 8)) continue;
    auto bound = removal.bound(delta, points_max);
    const auto other = addition.bound(delta, points_max);
    if (other.epsilon > bound.epsilon) bound = other;
    bound.is_tight = bound.is_tight && spacing == preferred;
    return bound;
  }
  return no_pld_bound;
}

}  // namespace

pld_bound pld_epsilon(std::span<const gaussian_steps> history, double delta) {
  double steps = 0;
  for (const auto& entry : history) steps += static_cast<double>(entry.steps);
  if (steps == 0 || steps > pld_steps_max || delta < pld_delta_min) return no_pld_bound;
  std::vector<loss_extent> extents;
  double variance = 0;
  for (const auto& entry : history) {
    const auto extent = extent_of_loss(entry, delta * pld_tail_share / steps);
    if (!(extent.high < pld_loss_max && extent.low > -pld_loss_max)) return no_pld_bound;
    variance += static_cast<double>(entry.steps) * extent.deviation * extent.deviation;
    extents.push_back(extent);
  }
  const double spacing = preferred_loss_spacing(std::sqrt(variance / steps));
  return pld_on_fitting_grid(history, extents, spacing, delta);
}

}  // namespace starling::optimizers

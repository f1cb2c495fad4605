#include "optimizers/privacy/accounting/loss_tails.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <limits>

namespace starling::optimizers {
namespace {

struct loss_atom {
  double loss = 0;
  double log_mass = 0;
};

/// Returns a few hundred atoms with the same mean: the mass of each block moves to its two ends,
/// which by convexity can only raise exponential moments. Blocks grow with the distance from the
/// mode. Adds the variance of all steps to `variance`.
std::vector<loss_atom> coarse_loss_atoms(const loss_distribution& part, double spacing,
                                         double& variance) {
  const auto& masses = part.masses;
  const auto mode =
      static_cast<std::size_t>(std::max_element(masses.begin(), masses.end()) - masses.begin());
  std::vector<loss_atom> atoms;
  const auto add_atom = [&](std::size_t index, double mass) {
    if (!(mass > 0)) return;
    const double offset = (static_cast<double>(index) - static_cast<double>(mode)) * spacing;
    variance += static_cast<double>(part.steps) * mass * offset * offset;
    atoms.push_back(
        {(static_cast<double>(part.first) + static_cast<double>(index)) * spacing, std::log(mass)});
  };
  double carried = 0;
  for (std::size_t start = 0; start < masses.size();) {
    const std::size_t width = 1 + (start < mode ? mode - start : start - mode) / 24;
    double own = carried;
    carried = 0;
    for (std::size_t k = 0; k < width && start + k < masses.size(); ++k) {
      const double upper = static_cast<double>(k) / static_cast<double>(width);
      own += masses[start + k] * (1 - upper);
      carried += masses[start + k] * upper;
    }
    add_atom(start, own);
    start += width;
    if (start >= masses.size()) add_atom(start, carried);
  }
  return atoms;
}

double log_loss_moment(const std::vector<loss_atom>& atoms, double order) {
  double largest = -std::numeric_limits<double>::infinity();
  for (const auto& atom : atoms) largest = std::max(largest, atom.log_mass + order * atom.loss);
  double sum = 0;
  for (const auto& atom : atoms) {
    const double exponent = atom.log_mass + order * atom.loss - largest;
    if (exponent > -50) sum += std::exp(exponent);
  }
  constexpr double rounding_max = 1e-14;
  return largest + std::log(sum) + rounding_max * (1 + std::abs(largest));
}

}  // namespace

loss_tails::loss_tails(std::span<const loss_distribution> parts, double spacing) {
  double variance = spacing * spacing;
  double width = 0;
  std::vector<std::vector<loss_atom>> atoms;
  for (const auto& part : parts) {
    atoms.push_back(coarse_loss_atoms(part, spacing, variance));
    width = std::max(width, static_cast<double>(part.masses.size()) * spacing);
  }
  // The best order is a few times 1 / deviation for a bell, and 1 / width for a long tail.
  const double deviation = std::sqrt(variance);
  double order = 0.25 / std::max(deviation, width);
  while (order < 100 / deviation) {
    moment total{.order = order};
    for (std::size_t i = 0; i < parts.size(); ++i) {
      total.rising += static_cast<double>(parts[i].steps) * log_loss_moment(atoms[i], order);
      total.falling += static_cast<double>(parts[i].steps) * log_loss_moment(atoms[i], -order);
    }
    moments_.push_back(total);
    order *= 1.4;
  }
}

double loss_tails::upper(double probability, double tilt) const {
  double best = std::numeric_limits<double>::infinity();
  double at_tilt = 0;
  for (const auto& m : moments_) {
    if (m.order <= tilt) {
      at_tilt = m.rising;
    } else {
      best = std::min(best, (m.rising - at_tilt - std::log(probability)) / (m.order - tilt));
    }
  }
  return best;
}

double loss_tails::lower(double probability) const {
  double best = -std::numeric_limits<double>::infinity();
  for (const auto& m : moments_) {
    best = std::max(best, (std::log(probability) - m.falling) / m.order);
  }
  return best;
}

double loss_tails::tilt_towards(double probability) const {
  const auto bound = [&](const moment& m) { return (m.rising - std::log(probability)) / m.order; };
  const auto best = std::min_element(moments_.begin(), moments_.end(),
                                     [&](auto& a, auto& b) { return bound(a) < bound(b); });
  return best == moments_.begin() ? 0 : std::prev(best)->order;
}

}  // namespace starling::optimizers

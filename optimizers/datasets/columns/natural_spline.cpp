#include "optimizers/datasets/columns/natural_spline.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <stdexcept>

namespace starling::optimizers {

namespace {

double spline_product(const std::vector<double>& a, const std::vector<double>& b) {
  return std::inner_product(a.begin(), a.end(), b.begin(), 0.0);
}

void reflect_in(const std::vector<double>& normal, std::vector<double>& x) {
  const double length = 2 * spline_product(normal, x) / spline_product(normal, normal);
  for (std::size_t i = 0; i < x.size(); ++i) x[i] -= length * normal[i];
}

}  // namespace

natural_spline::natural_spline(std::vector<double> inner_knots, const std::vector<double>& boundary,
                               double column)
    : knots_(std::move(inner_knots)), weights_(knots_.size() + 3) {
  if (knots_.empty() || boundary.size() != 2 || !std::isfinite(boundary[1] - boundary[0]) ||
      knots_.front() <= boundary[0] || knots_.back() >= boundary[1])
    throw std::invalid_argument("ns() needs knots between two finite Boundary.knots");
  if (!(column >= 1 && column <= static_cast<double>(knots_.size() + 1)))
    throw std::invalid_argument("ns() gives several columns, so it must be a term of a formula");
  knots_.insert(knots_.begin(), 4, boundary[0]);
  knots_.insert(knots_.end(), 4, boundary[1]);
  // Two Householder reflections give the combinations without curvature at either end.
  auto first = b_splines(boundary[0], 2);
  auto second = b_splines(boundary[1], 2);
  first[0] += std::copysign(std::sqrt(spline_product(first, first)), first[0]);
  reflect_in(first, second);
  second[0] = 0;
  second[1] += (second[1] < 0 ? -1 : 1) * std::sqrt(spline_product(second, second));
  weights_[static_cast<std::size_t>(column) + 1] = 1;
  reflect_in(second, weights_);
  reflect_in(first, weights_);
}

std::vector<double> natural_spline::b_splines(double x, std::size_t derivative) const {
  std::vector<double> basis(knots_.size() - 1);
  basis[static_cast<std::size_t>(std::upper_bound(knots_.begin(), knots_.end() - 4, x) -
                                 knots_.begin()) -
        1] = 1;
  for (std::size_t degree = 1; degree <= 3; ++degree) {
    const auto share = [&](std::size_t i) {
      return basis[i] == 0 ? 0 : basis[i] / (knots_[i + degree] - knots_[i]);
    };
    for (std::size_t i = 0; i + 1 < basis.size(); ++i) {
      basis[i] = degree + derivative > 3
                     ? static_cast<double>(degree) * (share(i) - share(i + 1))
                     : (x - knots_[i]) * share(i) + (knots_[i + degree + 1] - x) * share(i + 1);
    }
    basis.pop_back();
  }
  basis.erase(basis.begin());
  return basis;
}

double natural_spline::operator()(double x) const {
  const double inside = std::clamp(x, knots_.front(), knots_.back());
  const double value = spline_product(weights_, b_splines(inside, 0));
  return x == inside ? value
                     : value + (x - inside) * spline_product(weights_, b_splines(inside, 1));
}

}  // namespace starling::optimizers

#include "optimizers/search/problems/tour_problem.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace starling::optimizers {

tour_problem::tour_problem(tsplib_problem what, std::optional<std::int64_t> minimum)
    : what_(std::move(what)), minimum_(minimum) {
  const std::size_t n = what_.cities;
  space_.low.assign(n, 0);
  space_.high.assign(n, static_cast<double>(n - 1));
  const bool geographic = what_.rule == distance_rule::geographic;
  for (const place& at : what_.places) {
    drawn_.push_back(geographic ? at.y : at.x);
    drawn_.push_back(geographic ? at.x : at.y);
  }
  if (what_.rule == distance_rule::listed) {
    matrix_ = std::move(what_.listed);
    for (std::size_t i = 0; i < n; ++i) matrix_[i * n + i] = 0;
  } else if (n <= matrix_cities_max) {
    matrix_.resize(n * n);
    for (std::size_t i = 0; i < n; ++i) {
      for (std::size_t j = 0; j < i; ++j) {
        matrix_[i * n + j] = matrix_[j * n + i] =
            tour_distance(what_.rule, what_.places[i], what_.places[j]);
      }
    }
  }
  fix_edges();
}

void tour_problem::fix_edges() {
  if (what_.fixed.empty()) return;
  const std::size_t n = what_.cities;
  std::vector<std::int32_t> fixed(n);
  for (const auto& [a, b] : what_.fixed) {
    ++fixed[a];
    ++fixed[b];
  }
  // Any other way from or to such a city grows by more than a detour over the fixed edge costs.
  const auto before = matrix_;
  const std::int32_t longest = std::ranges::max(matrix_);
  const std::int32_t room = (std::numeric_limits<std::int32_t>::max() - longest) / 2;
  const std::int32_t more = longest < room / 2 ? 2 * longest + 1 : room;
  for (std::size_t i = 0; i < n; ++i) {
    for (std::size_t j = 0; j < n; ++j) {
      const int ends = (fixed[i] > 0 ? 1 : 0) + (fixed[j] > 0 ? 1 : 0);
      if (i != j) matrix_[i * n + j] += ends * more;
    }
    if (fixed[i] > 0) added_ += std::int64_t{more} * (2 - fixed[i]);
  }
  for (const auto& [a, b] : what_.fixed) {
    matrix_[a * n + b] = matrix_[b * n + a] = before[a * n + b];
  }
}

double tour_problem::evaluate(std::span<const double> point) const {
  if (point.size() != dimension()) return std::numeric_limits<double>::infinity();
  const auto tour = tour_of(point);
  if (tour.empty()) return std::numeric_limits<double>::infinity();
  std::int64_t length = distance(tour.back(), tour.front());
  for (std::size_t i = 1; i < tour.size(); ++i) length += distance(tour[i - 1], tour[i]);
  return static_cast<double>(length - added_) / what_.parts;
}

std::optional<double> tour_problem::minimum() const {
  if (!minimum_) return std::nullopt;
  return static_cast<double>(*minimum_);
}

std::vector<std::string> tour_problem::remarks() const {
  if (what_.rule == distance_rule::listed || what_.rule == distance_rule::geographic) return {};
  constexpr std::size_t looked_at_max = 200;
  const std::size_t step = 1 + what_.cities / looked_at_max;
  std::size_t pairs = 0;
  std::size_t close = 0;
  double extent = std::numeric_limits<double>::min();
  for (std::size_t a = 0; a < what_.cities; a += step) {
    for (std::size_t b = 0; b < a; b += step) {
      const place& from = what_.places[a];
      const place& to = what_.places[b];
      extent = std::max({extent, std::abs(from.x - to.x), std::abs(from.y - to.y)});
      ++pairs;
      if (distance(a, b) <= 1) ++close;
    }
  }
  if (2 * close <= pairs) return {};
  const double wanted = std::round(std::log10(1000 / extent));
  return {"most distances in " + what_.name +
          " are 0 or 1, because TSPLIB rounds them to whole numbers: multiply the coordinates by " +
          std::to_string(static_cast<std::int64_t>(std::pow(10, std::clamp(wanted, 1.0, 9.0))))};
}

messages::result<std::shared_ptr<const tour_problem>, data_error> load_tour_problem(
    const std::filesystem::path& path, std::optional<std::int64_t> minimum) {
  auto what = read_tsplib(path);
  if (!what) return messages::failure{what.error()};
  return std::make_shared<const tour_problem>(*std::move(what), minimum);
}

}  // namespace starling::optimizers

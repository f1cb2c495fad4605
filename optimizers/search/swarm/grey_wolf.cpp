#include "optimizers/search/swarm/grey_wolf.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace starling::optimizers {

namespace {

std::size_t wolves_of(const population_task& task) {
  return task.particles > 0 ? task.particles : 30;
}

/// Where `value` belongs among those that ascend; their number where it does not, or is there.
std::size_t rank_among(std::span<const double> ascending, double value) {
  std::size_t k = 0;
  while (k < ascending.size() && ascending[k] < value) ++k;
  return k < ascending.size() && value < ascending[k] ? k : ascending.size();
}

}  // namespace

grey_wolf::grey_wolf(const population_task& task, const starling::strategy::grey_wolf& options)
    : point_population(task, wolves_of(task)),
      generations_(std::max<std::uint64_t>(options.generations, 1)) {
  const std::size_t n = random_.size();
  points_.resize(n * dimension_);
  values_.assign(n, worst_value);
  own_points_.resize(ranks * dimension_);
  own_values_.fill(worst_value);
  for (std::size_t i = 0; i < n; ++i) task.place(i, row(points_, i), random_[i]);
}

void grey_wolf::advance() {
  advance_directly(*this, *what_);
}

double grey_wolf::radius() const {
  const auto past = static_cast<double>(std::min(evaluations_ / values_.size(), generations_));
  return 2 * (1 - past / static_cast<double>(generations_));
}

point_batch grey_wolf::ask() {
  if (evaluations_ > 0) {
    const double a = radius();
    const pack three = leaders();
    for (std::size_t i = 0; i < values_.size(); ++i) move(i, three, a);
  }
  return {points_, values_};
}

bool grey_wolf::tell() {
  evaluations_ += values_.size();
  for (std::size_t i = 0; i < values_.size(); ++i) remember(row(points_, i), values_[i]);
  return true;
}

std::span<const double> grey_wolf::ask_particle(std::size_t i, bool is_first) {
  if (!is_first) move(i, leaders(), radius());
  return row(points_, i);
}

bool grey_wolf::tell_particle(std::size_t i, double value) {
  values_[i] = value;
  remember(row(points_, i), value);
  return ++evaluations_ % values_.size() == 0;
}

grey_wolf::pack grey_wolf::leaders() const {
  pack points{};
  std::array<double, ranks> values = own_values_;
  for (std::size_t k = 0; k < ranks; ++k) {
    points[k] = own_values_[k] < worst_value ? own_points_.data() + k * dimension_ : nullptr;
  }
  for (const candidate& c : heard_) {
    const std::size_t k = rank_among(values, c.value);
    for (std::size_t later = ranks - 1; k < later; --later) {
      points[later] = points[later - 1];
      values[later] = values[later - 1];
    }
    if (k == ranks) continue;
    points[k] = c.point.doubles().data();
    values[k] = c.value;
  }
  if (points[0] == nullptr) points[0] = points_.data();  // nothing had a value: one as good as any
  for (std::size_t k = 1; k < ranks; ++k) {
    if (points[k] == nullptr) points[k] = points[k - 1];
  }
  return points;
}

void grey_wolf::move(std::size_t i, const pack& leaders, double a) {
  auto& random = random_[i];
  double* x = points_.data() + i * dimension_;
  for (std::size_t j = 0; j < dimension_; ++j) {
    double sum = 0;
    for (const double* leader : leaders) {
      const double towards = a * (2 * random.uniform() - 1);
      const double from = 2 * random.uniform() * leader[j];
      sum += leader[j] - towards * std::abs(from - x[j]);
    }
    x[j] = sum / static_cast<double>(ranks);
    what_->space().bring_back(j, x[j], random);
  }
}

void grey_wolf::remember(std::span<const double> point, double value) {
  best_.evaluated(point, value);
  if (std::isnan(value)) return;
  const std::size_t k = rank_among(own_values_, value);
  if (k == ranks) return;
  const auto at = [&](std::size_t rank) {
    return own_points_.begin() + static_cast<std::ptrdiff_t>(rank * dimension_);
  };
  std::copy_backward(at(k), at(ranks - 1), at(ranks));
  std::ranges::copy(point, at(k));
  std::copy_backward(own_values_.begin() + k, own_values_.end() - 1, own_values_.end());
  own_values_[k] = value;
}

void grey_wolf::exchange(state& s) {
  s.exchange(evaluations_);
  s.exchange(random_);
  s.exchange(points_);
  s.exchange(own_points_);
  s.exchange(own_values_);
  optimizers::exchange(s, heard_, dimension_);
  best_.exchange(s, dimension_);
}

}  // namespace starling::optimizers

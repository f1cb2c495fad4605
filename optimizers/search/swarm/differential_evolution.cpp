#include "optimizers/search/swarm/differential_evolution.hpp"

#include <algorithm>
#include <limits>

namespace starling::optimizers {

namespace {

using mutation = enum starling::strategy::differential_evolution::variant;

std::size_t vectors_of(const population_task& task) {
  return task.particles > 0 ? task.particles : 30;
}

}  // namespace

differential_evolution::differential_evolution(
    const population_task& task, const starling::strategy::differential_evolution& options)
    : point_population(task, vectors_of(task)), options_(options) {
  const std::size_t n = random_.size();
  const std::size_t d = dimension_;
  points_.resize(n * d);
  values_.assign(n, worst_value);
  trials_.resize(n * d);
  trial_values_.resize(n);
  strangers_.resize(3 * d);
  for (std::size_t i = 0; i < n; ++i) task.place(i, row(points_, i), random_[i]);
  trials_ = points_;
}

void differential_evolution::advance() {
  advance_directly(*this, *what_);
}

point_batch differential_evolution::ask() {
  if (evaluations_ > 0) {
    const double* best = leader();
    for (std::size_t i = 0; i < values_.size(); ++i) move(i, best);
  }
  return {trials_, trial_values_};
}

bool differential_evolution::tell() {
  evaluations_ += values_.size();
  select();
  return true;
}

std::span<const double> differential_evolution::ask_particle(std::size_t i, bool is_first) {
  if (!is_first) move(i, leader());
  return row(trials_, i);
}

bool differential_evolution::tell_particle(std::size_t i, double value) {
  if (value <= values_[i]) {
    values_[i] = value;
    std::ranges::copy(row(trials_, i), row(points_, i).begin());
  }
  best_.evaluated(row(points_, i), values_[i]);
  return ++evaluations_ % values_.size() == 0;
}

const double* differential_evolution::member(std::size_t i) const {
  const std::size_t n = values_.size();
  return i < n ? points_.data() + i * dimension_ : heard_[i - n].point.doubles().data();
}

const double* differential_evolution::leader() const {
  const auto least = std::ranges::min_element(values_);
  const double* best = member(static_cast<std::size_t>(least - values_.begin()));
  double value = *least;
  for (const candidate& c : heard_) {
    if (!(c.value < value)) continue;
    best = c.point.doubles().data();
    value = c.value;
  }
  return best;
}

differential_evolution::donors differential_evolution::draw_donors(std::size_t i) {
  const std::size_t wanted = options_.variant == mutation::rand_1 ? 3 : 2;
  const std::size_t all = values_.size() + heard_.size();
  std::array<std::size_t, 4> taken{i};  // of them k + 1
  donors drawn{};
  for (std::size_t k = 0; k < wanted; ++k) {
    if (k + 1 < all) {
      const auto before = std::span(taken).first(k + 1);
      std::size_t r = 0;
      do {
        r = static_cast<std::size_t>(random_[i].below(all));
      } while (std::ranges::count(before, r) > 0);
      taken[k + 1] = r;
      drawn[k] = member(r);
    } else if (k + 1 == all) {
      drawn[k] = member(i);
    } else {
      const auto stranger = std::span(strangers_).subspan(k * dimension_, dimension_);
      what_->space().draw(stranger, random_[i]);
      drawn[k] = stranger.data();
    }
  }
  return drawn;
}

void differential_evolution::move(std::size_t i, const double* leader) {
  const auto [a, b, c] = draw_donors(i);
  const double f = options_.weight;
  const double* x = member(i);
  double* u = trials_.data() + i * dimension_;
  auto& random = random_[i];
  const auto always = static_cast<std::size_t>(random.below(dimension_));
  for (std::size_t j = 0; j < dimension_; ++j) {
    u[j] = x[j];
    if (random.uniform() >= options_.crossover && j != always) continue;
    switch (options_.variant) {
      case mutation::rand_1:
        u[j] = a[j] + f * (b[j] - c[j]);
        break;
      case mutation::best_1:
        u[j] = leader[j] + f * (a[j] - b[j]);
        break;
      case mutation::current_to_best_1:
        u[j] = x[j] + f * (leader[j] - x[j]) + f * (a[j] - b[j]);
        break;
    }
    what_->space().bring_back(j, u[j], random);
  }
}

void differential_evolution::select() {
  const std::size_t d = dimension_;
  std::size_t best = 0;
  for (std::size_t i = 0; i < values_.size(); ++i) {
    if (trial_values_[i] <= values_[i]) {  // not NaN
      values_[i] = trial_values_[i];
      std::copy_n(trials_.data() + i * d, d, points_.data() + i * d);
    }
    if (values_[i] < values_[best]) best = i;
  }
  best_.evaluated({points_.data() + best * d, d}, values_[best]);
}

void differential_evolution::exchange(state& s) {
  s.exchange(evaluations_);
  s.exchange(random_);
  s.exchange(points_);
  s.exchange(values_);
  optimizers::exchange(s, heard_, dimension_);
  best_.exchange(s, dimension_);
  if (s.reading()) trials_ = points_;
}

}  // namespace starling::optimizers

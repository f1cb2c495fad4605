#include "optimizers/search/swarm/artificial_bee_colony.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace starling::optimizers {

namespace {

std::size_t bees_of(const population_task& task) {
  return task.particles > 0 ? task.particles : 20;
}

constexpr double fitness_max = 1e300;  ///< So that a sum of them is finite.

/// What draws onlookers: positive, and more for less.
double fitness(double value) {
  return value >= 0 ? 1 / (1 + value) : std::min(1 - value, fitness_max);
}

}  // namespace

artificial_bee_colony::artificial_bee_colony(const population_task& task,
                                             const starling::strategy::bee_colony& options)
    : point_population(task, bees_of(task)), adopted_(worst_value) {
  const std::size_t n = random_.size();
  const std::size_t half = n - n / 2;
  limit_ = options.limit > 0 ? options.limit : half * dimension_;
  trials_.resize(n * dimension_);
  trial_values_.resize(n);
  values_.assign(half, worst_value);
  in_vain_.assign(half, 0);
  shares_.resize(half);
  choices_.resize(n - half);
  for (std::size_t i = 0; i < half; ++i) task.place(i, row(trials_, i), random_[i]);
  points_.assign(trials_.begin(), trials_.begin() + static_cast<std::ptrdiff_t>(half * dimension_));
}

void artificial_bee_colony::advance() {
  advance_directly(*this, *what_);
}

point_batch artificial_bee_colony::ask() {
  const std::size_t n = sources();
  if (are_onlookers_out_) {
    weigh_sources();
    for (std::size_t bee = n; bee < random_.size(); ++bee) send_onlooker(bee);
    return {std::span(trials_).subspan(n * dimension_), std::span(trial_values_).subspan(n)};
  }
  if (evaluations_ > 0) adopt();
  for (std::size_t bee = 0; bee < n; ++bee) send_employed(bee, evaluations_ == 0);
  return {std::span(trials_).first(n * dimension_), std::span(trial_values_).first(n)};
}

bool artificial_bee_colony::tell() {
  const std::size_t n = sources();
  if (are_onlookers_out_) {
    for (std::size_t k = 0; k < choices_.size(); ++k) judge(choices_[k], n + k);
  } else {
    if (scout_ != nobody) values_[scout_] = worst_value;  // it is left, whatever comes
    for (std::size_t i = 0; i < n; ++i) judge(i, i);
  }
  are_onlookers_out_ = !are_onlookers_out_ && !choices_.empty();
  if (are_onlookers_out_) return false;
  choose_scout();
  evaluations_ += random_.size();
  return true;
}

std::span<const double> artificial_bee_colony::ask_particle(std::size_t i, bool is_first) {
  if (i < sources()) {
    if (scout_ == nobody && in_vain_[i] > limit_) scout_ = i;
    send_employed(i, is_first);
  } else {
    weigh_sources();
    send_onlooker(i);
  }
  return row(trials_, i);
}

bool artificial_bee_colony::tell_particle(std::size_t i, double value) {
  trial_values_[i] = value;
  judge(i < sources() ? i : choices_[i - sources()], i);
  if (scout_ == i) scout_ = nobody;
  return ++evaluations_ % random_.size() == 0;
}

void artificial_bee_colony::adopt() {
  const auto told = std::ranges::min_element(heard_, {}, &candidate::value);
  if (told == heard_.end() || !(told->value < std::min(adopted_, std::ranges::min(values_)))) {
    return;
  }
  const auto worst = static_cast<std::size_t>(std::ranges::max_element(values_) - values_.begin());
  std::ranges::copy(told->point.doubles(), row(points_, worst).begin());
  adopted_ = values_[worst] = told->value;
  in_vain_[worst] = 0;
  if (scout_ == worst) scout_ = nobody;
}

void artificial_bee_colony::send_employed(std::size_t bee, bool is_first) {
  if (is_first) {
    std::ranges::copy(row(points_, bee), row(trials_, bee).begin());
  } else if (scout_ == bee) {
    what_->space().draw(row(trials_, bee), random_[bee]);
  } else {
    try_beside(bee, bee);
  }
}

void artificial_bee_colony::weigh_sources() {
  double sum = 0;
  for (std::size_t i = 0; i < sources(); ++i) shares_[i] = sum += fitness(values_[i]);
}

void artificial_bee_colony::send_onlooker(std::size_t bee) {
  auto& random = random_[bee];
  const auto chosen = std::ranges::upper_bound(shares_, random.uniform() * shares_.back());
  const auto at = chosen == shares_.end()  // nothing has a value, or rounding
                      ? random.below(sources())
                      : static_cast<std::uint64_t>(chosen - shares_.begin());
  choices_[bee - sources()] = static_cast<std::uint32_t>(at);
  try_beside(static_cast<std::size_t>(at), bee);
}

void artificial_bee_colony::choose_scout() {
  const auto most = std::ranges::max_element(in_vain_);
  scout_ = *most > limit_ ? static_cast<std::uint64_t>(most - in_vain_.begin()) : nobody;
}

/// The trial of `bee` beside a source. Who knows of no other point takes one drawn in the box.
void artificial_bee_colony::try_beside(std::size_t source, std::size_t bee) {
  auto& random = random_[bee];
  const auto trial = row(trials_, bee);
  const auto& space = what_->space();
  std::ranges::copy(row(points_, source), trial.begin());
  const auto j = static_cast<std::size_t>(random.below(dimension_));
  const std::size_t others = sources() - 1 + heard_.size();
  double other = 0;
  if (others == 0) {
    other = random.uniform(space.low[j], space.high[j]);
  } else {
    auto k = static_cast<std::size_t>(random.below(others));
    if (k >= source) ++k;
    other = k < sources() ? points_[k * dimension_ + j] : heard_[k - sources()].point.doubles()[j];
  }
  trial[j] += random.uniform(-1, 1) * (trial[j] - other);
  space.bring_back(j, trial[j], random);
}

void artificial_bee_colony::judge(std::size_t source, std::size_t bee) {
  const auto trial = row(trials_, bee);
  const double value = trial_values_[bee];
  best_.evaluated(trial, value);
  if (value < values_[source] || (bee == source && scout_ == source)) {
    std::ranges::copy(trial, row(points_, source).begin());
    values_[source] = std::fmin(value, worst_value);  // worst_value for NaN, too
    in_vain_[source] = 0;
  } else {
    ++in_vain_[source];
  }
}

void artificial_bee_colony::exchange(state& s) {
  s.exchange(evaluations_);
  s.exchange(scout_);
  if (scout_ >= sources()) scout_ = nobody;
  s.exchange(random_);
  s.exchange(points_);
  s.exchange(values_);
  s.exchange(in_vain_);
  s.exchange(adopted_);
  optimizers::exchange(s, heard_, dimension_);
  best_.exchange(s, dimension_);
}

}  // namespace starling::optimizers

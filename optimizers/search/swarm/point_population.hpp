#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/best_points.hpp"
#include "optimizers/population.hpp"

namespace starling::optimizers {

/// What populations have in common whose particles are points in a box, each with a value: all but
/// how they move. What is told is the best point of their own.
class point_population : public population {
 public:
  void hear(std::span<const messages::contribution> told) override {
    keep(told, heard_);
    best_.heard(heard_);
  }
  [[nodiscard]] candidate best() const override { return best_.of_all(); }
  [[nodiscard]] candidate told() const override { return best_.own(); }
  std::size_t positions(std::span<double> points) const override {
    const auto count = std::min(values_.size(), points.size() / dimension_);
    std::copy_n(points_.begin(), count * dimension_, points.begin());
    return count;
  }
  [[nodiscard]] std::uint64_t evaluations() const override { return evaluations_; }

 protected:
  /// Of `particles` random sources, without a point yet.
  point_population(const population_task& task, std::size_t particles)
      : what_(task.what), dimension_(what_->dimension()) {
    random_.reserve(particles);
    for (std::size_t i = 0; i < particles; ++i) {
      random_.emplace_back(messages::substream(task.seed, "particle", task.node.value, i));
    }
  }
  [[nodiscard]] std::span<double> row(std::vector<double>& rows, std::size_t i) const {
    return std::span(rows).subspan(i * dimension_, dimension_);
  }

  std::shared_ptr<const objective> what_;
  std::size_t dimension_;
  std::vector<messages::random_source> random_;  ///< Of each particle.
  std::vector<double> points_;                   ///< Shape: values × d.
  std::vector<double> values_;
  std::uint64_t evaluations_ = 0;
  std::vector<candidate> heard_;
  best_points best_;
};

}  // namespace starling::optimizers

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "optimizers/ask_and_tell.hpp"
#include "optimizers/search/swarm/point_population.hpp"

namespace starling::optimizers {

/// Wolves surround the three best: alpha, beta and delta.
///
///   x_j ← mean over the three of  l_j − a (2 r − 1) |2 r' l_j − x_j|,  r, r' uniform in [0, 1)
///   a falls from 2 to 0 over `generations`, linearly, and stays there
///
/// The three are the best so far of what was evaluated here and what was told last; where fewer are
/// known the last one stands for the others. 2 r' l measures from the origin of the coordinates:
/// what lies there is found too easily, and moving the objective changes the run.
/// For one thread at a time; `advance` allocates only where `told` is held elsewhere.
///
/// Cost:  O(n d) and n evaluations for a generation.
/// Paper: Mirjalili, Mirjalili, Lewis, "Grey wolf optimizer", 2014.
class grey_wolf final : public point_population, public ask_and_tell {
 public:
  grey_wolf(const population_task& task, const starling::strategy::grey_wolf& options);

  void advance() override;
  point_batch ask() override;
  bool tell() override;
  [[nodiscard]] std::size_t particles_max() const override { return values_.size(); }
  std::span<const double> ask_particle(std::size_t i, bool is_first) override;
  bool tell_particle(std::size_t i, double value) override;
  void exchange(state& s) override;

 private:
  static constexpr std::size_t ranks = 3;
  using pack = std::array<const double*, ranks>;

  [[nodiscard]] pack leaders() const;
  [[nodiscard]] double radius() const;  ///< a.
  void move(std::size_t i, const pack& leaders, double a);
  void remember(std::span<const double> point, double value);

  std::uint64_t generations_;
  std::vector<double> own_points_;        ///< Shape: 3 × d; the best evaluated here.
  std::array<double, ranks> own_values_;  ///< Theirs, ascending; +∞: there is none.
};

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "optimizers/search_space.hpp"
#include "optimizers/variables.hpp"

namespace starling::optimizers {

/// Maps between points of variables and the box [0, 1]^d, in which optimizers search. A variable
/// with only one value has no coordinate there.
class unit_box {
 public:
  explicit unit_box(std::vector<starling::objective::variable> variables,
                    starling::objective::bounds policy = starling::objective::bounds::clamp);

  [[nodiscard]] const search_space& space() const { return space_; }
  [[nodiscard]] std::size_t variables() const { return variables_.size(); }
  /// Any numbers give a point that the variables accept.
  void to_point(std::span<const double> unit, std::span<double> point) const;
  [[nodiscard]] std::vector<double> to_unit(std::span<const double> point) const;

 private:
  std::vector<starling::objective::variable> variables_;
  std::vector<std::size_t> free_;  ///< The variable of each coordinate.
  std::vector<double> lowest_;     ///< A point.
  search_space space_;
};

/// The coordinates of a box as real variables x0, x1 and so on.
std::vector<starling::objective::variable> variables_of(const search_space& box);

}  // namespace starling::optimizers

#pragma once

#include "messages/agent/fixed_point.hpp"
#include "messages/agent/profile.hpp"

namespace starling::optimizers {

/// A sample is bytes: its class, then each input as an int8 in units of 1 / `sample_unit`.
inline constexpr int sample_unit = 32;

/// Softmax regression, or a perceptron with one hidden layer of ReLUs, one sample at a time and
/// without a heap. `Number` is float, or q20, which gives the same bits on every processor.
///
/// Parameters: as those of `mlp`. Stack: under 2 KB.
struct small_mlp {
  std::size_t inputs = 0;
  std::size_t hidden = 0;  ///< 0: there is no such layer.
  std::size_t classes = 0;

  /// Whether its widths are within the limits of firmware; all else is for those that are.
  [[nodiscard]] constexpr bool fits() const {
    return inputs > 0 && inputs <= messages::agent_width_max &&
           hidden <= messages::agent_width_max && classes > 1 &&
           classes <= messages::agent_classes_max;
  }
  [[nodiscard]] constexpr std::size_t dimension() const {
    return (inputs + 1) * hidden + ((hidden > 0 ? hidden : inputs) + 1) * classes;
  }
  constexpr bool operator==(const small_mlp&) const = default;

  /// The likeliest class; that of the sample is not looked at.
  template <class Number>
  std::size_t predict(const Number* parameters, const std::byte* sample) const;
  /// Cross-entropy in nats, within 0.001.
  messages::q20 loss(const messages::q20* parameters, const std::byte* sample) const;
  /// One step of SGD. `learning_rate`: at most 1.
  template <class Number>
  void descend(Number* parameters, const std::byte* sample, Number learning_rate) const;
};

}  // namespace starling::optimizers

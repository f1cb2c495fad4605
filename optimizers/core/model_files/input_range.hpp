#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "optimizers/core/data/table_schema.hpp"

namespace starling::optimizers {

/// Where the training inputs lay, after unit factors and before scaling. Shape of both: one bound
/// for each input, or one for all (pixels); empty, or NaN: unknown.
struct input_range {
  std::vector<float> low{};
  std::vector<float> high{};
};

/// The range of the training examples, rounded outward so that no bound is simply one row's value.
/// Where other hosts hold rows too, it also covers what the shared scaling says about theirs. With
/// `data.scale: given` it follows from the given scales alone. Tokens have no range.
input_range input_range_of(const data_split& data, const starling::dataset::options& options);

/// For a model that records no range: ±10 after scaling, for the inputs that it scales.
input_range assumed_input_range(const input_scaling& scaling);

/// An input whose values do not look like those of training.
struct outlying_input {
  std::size_t input = 0;
  std::size_t rows = 0;
  double example = 0;    ///< One such value, before scaling.
  bool shifted = false;  ///< Most of at least ten rows are outside the range: a change of unit?
};

/// A value is outlying if it is beyond the range by half its width, or well below half of a
/// positive minimum. `examples` are scaled as `scaling` says.
std::vector<outlying_input> find_outlying_inputs(const input_range& range,
                                                 const input_scaling& scaling,
                                                 const dataset& examples);

/// One sentence for each such input, up to five; empty where all is in range.
std::vector<std::string> range_warnings(const input_range& range, const table_schema& schema,
                                        const dataset& examples);

}  // namespace starling::optimizers

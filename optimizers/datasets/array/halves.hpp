#pragma once

#include <cstdint>
#include <optional>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/datasets/array/stored_array.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// What the inputs of an example have to do with each other.
enum class input_kind : unsigned char {
  bytes,    ///< Pixels from 0 to 255, whichever of them occur.
  pixels,   ///< Pixels from 0 to the greatest there is.
  columns,  ///< Each is measured in a unit of its own.
};

/// Pixels where examples have two or more dimensions, or all inputs are whole numbers to 255.
input_kind kind_of(const stored_array& inputs);

/// How examples become what is learned from and what is held out.
struct halving {
  double test_fraction = 0;  ///< Where nothing is there to test on.
  std::uint64_t seed = 0;    ///< Draws who is held out.
  starling::dataset::scaling scale = starling::dataset::scaling::none;
  input_kind kind = input_kind::pixels;
  bool by_position = false;  ///< `split` instead of `split_by_hash`.
};

/// Splits the examples where `test` is none, numbers the classes of both halves alike, and brings
/// their inputs to one size by what the training half shows; remarks upon what it did.
///
/// Pixels keep their proportions: the darkest that there can be is 0, the brightest 1.
/// Errors: data_error when the halves do not fit each other, or there are too many classes.
messages::result<data_split, data_error> make_halves(dataset train, std::optional<dataset> test,
                                                     const halving& how);

}  // namespace starling::optimizers

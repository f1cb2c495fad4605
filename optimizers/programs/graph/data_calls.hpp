#pragma once

#include "optimizers/datasets/columns/cohort.hpp"
#include "optimizers/programs/graph/nodes.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {

/// What a call `Cohort` defines for its slot. Throws: program_error.
inline optimizers::cohort cohort_of(const node& call) {
  try {
    return optimizers::cohort::parse(text_of(call, "where"), texts_of(call, "derive"),
                                     texts_of(call, "missing"));
  } catch (const std::invalid_argument& error) {
    throw program_error(fault::malformed, describe(call) + ": " + error.what());
  }
}

/// The numbers of an attribute that is a float64 tensor; none if it is absent.
inline std::vector<double> numbers_of(const node& from, const char* name) {
  return from.attributes.contains(name) ? from.attributes.at(name).tensor.doubles
                                        : std::vector<double>();
}

/// The noise multiplier of a call `NoisySums`. Throws: program_error.
inline double noise_of(const node& call) {
  const auto noise = numbers_of(call, "noise");
  if (noise.size() == 1 && noise[0] >= 0.01 && noise[0] <= 5000) return noise[0];
  throw program_error(fault::malformed, describe(call) + ": the noise must be from 0.01 to 5000");
}

}  // namespace starling::programs

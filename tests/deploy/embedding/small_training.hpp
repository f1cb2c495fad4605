#pragma once

#include <string>

#include "deploy/experiments/simulate/small_swarm_reader.hpp"
#include "deploy/library/starling.hpp"

/// The simulator's small swarm with these settings.
inline starling::training small_training(const std::string& settings) {
  using namespace starling;
  const auto read = deploy::small_swarm_reader().read(actors::merge_settings({settings}).value());
  return swarm_builder(read.value()).build().train().threads(2);
}

#pragma once

#include <cstddef>
#include <optional>

#include "actors/core/plan/prepared.hpp"
#include "actors/core/resources/activation_memory.hpp"

namespace starling::actors {

/// The sizes of a swarm's task, which are known before any parameters exist.
struct workload {
  std::size_t parameters = 0;  ///< Of the whole model.
  std::size_t trained = 0;     ///< Those that `strategy.trainable` selects.
  std::size_t shared = 0;      ///< Of these, all but `strategy.personal`.
  double data_bytes = 0;
  activation_memory step{};  ///< Of the largest micro-batch of any node.
  double step_certain = 0;   ///< Bytes that a step stores at any node that has examples.
  /// The library's optimizer; none where members train in their own way, whose memory is unknown.
  std::optional<strategy::gradient> optimizer{};
  bool steps_in_place = false;  ///< Plain SGD needs no gradient buffer for this model.
  std::size_t idle_nodes = 0;   ///< Those without examples, which never allocate an update.
  /// What the steps of one node need on the device while they run; none: there is no device.
  std::optional<double> device_step{};
};

/// `known` has its options, data and model; `shares` may be empty.
workload workload_of(const prepared& known, const plug_ins& own);

/// Throws: invalid_swarm, which names what a device cannot compute of this model.
void require_device_support(const optimizers::model& learned);

/// Of members that bring their own model and data, such as Python clients.
workload workload_of_clients(std::size_t parameters);

}  // namespace starling::actors

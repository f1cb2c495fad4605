#pragma once

#include "actors/core/resources/process_load.hpp"
#include "actors/core/resources/workload.hpp"

namespace starling::actors {

/// The bytes that local training needs in one process, besides the models that members exchange.
struct training_memory {
  double frozen = 0;       ///< Parameters that are not trained, once for the process.
  double node_state = 0;   ///< Of each node that trains: moments, variates, a personal model.
  double moments = 0;      ///< The part of `node_state` that the first step certainly allocates.
  double gradients = 0;    ///< Of all threads.
  double activations = 0;  ///< Of all threads.
};

training_memory training_memory_of(const swarm_options& options, const workload& sizes,
                                   const process_load& load);

/// The length of an update: the shared parameters, and a control variate if it carries one.
std::size_t update_elements(const swarm_options& options, const workload& sizes);

/// How many vectors as long as the model the server optimizer keeps.
double server_moments(const swarm_options& options);

}  // namespace starling::actors

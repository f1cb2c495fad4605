# The public headers, which forward to headers of the tree. `generated_headers` collects them, and
# `public_headers` what they include.

# starling_forward(HEADER PLACE…): <starling/HEADER> includes each PLACE.
function(starling_forward header)
  set(text "#pragma once\n")
  foreach(place IN LISTS ARGN)
    if(NOT EXISTS ${PROJECT_SOURCE_DIR}/${place})
      message(FATAL_ERROR "${header} forwards to ${place}, which does not exist")
    endif()
    string(APPEND text "#include \"${place}\"  // IWYU pragma: export\n")
  endforeach()
  string(APPEND text "#include \"version.hpp\"  // IWYU pragma: export\n")
  set(generated ${PROJECT_BINARY_DIR}/include/starling/${header})
  file(CONFIGURE OUTPUT ${generated} CONTENT "${text}" @ONLY)
  set(generated_headers ${generated_headers} ${generated} PARENT_SCOPE)
  set(public_headers ${public_headers} ${ARGN} PARENT_SCOPE)
endfunction()

set(generated_headers ${PROJECT_BINARY_DIR}/include/starling/version.hpp)
file(CONFIGURE OUTPUT ${generated_headers} @ONLY CONTENT [[
#pragma once
#define STARLING_VERSION "@PROJECT_VERSION@"
#define STARLING_VERSION_MAJOR @PROJECT_VERSION_MAJOR@
#define STARLING_VERSION_MINOR @PROJECT_VERSION_MINOR@
#define STARLING_VERSION_PATCH @PROJECT_VERSION_PATCH@
]])

set(public_headers optimizers/core/models/mlp.hpp)  # examples/continual includes it
starling_forward(starling.hpp deploy/library/starling.hpp
  optimizers/inference/model_loader.hpp optimizers/inference/predictions.hpp)
starling_forward(extensions.hpp deploy/library/extension/extensions.hpp
  actors/jobs/sandbox/task_run.hpp optimizers/onnx/onnx_form.hpp
  optimizers/reinforcement/environment.hpp)
starling_forward(actor.hpp deploy/embedding/swarm_actor.hpp)
starling_forward(agent.hpp deploy/library/agents/agent.hpp)
starling_forward(armadillo.hpp deploy/embedding/armadillo.hpp)
starling_forward(channels.hpp transports/catalogue/channels.hpp)
starling_forward(drift.hpp optimizers/embedded/drift_detector.hpp)
starling_forward(jobs.hpp deploy/jobs/job_client_driver.hpp)
starling_forward(layers.hpp optimizers/networks/all_layers.hpp)
starling_forward(metrics.hpp actors/metrics/collector_driver.hpp)
starling_forward(msgpack_adaptors.hpp deploy/embedding/msgpack_adaptors.hpp)
starling_forward(peer.hpp deploy/library/peers/peer.hpp)
starling_forward(programs.hpp deploy/library/programs/programs.hpp)
starling_forward(topics.hpp actors/core/external/topics_driver.hpp)

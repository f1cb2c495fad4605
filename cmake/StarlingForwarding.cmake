# Generated headers that forward to a header of the tree: the public ones, and those that had
# another path in an earlier release. `public_headers` collects what they include.

# starling_forward(HEADER PLACE [MORE…]): <starling/HEADER> includes PLACE. Each of MORE is another
# forwarding header to include, or a name that has moved to another namespace. `actors::child` and
# `old_name=actors::child` declare it in the namespace of HEADER's top folder again.
function(starling_forward header place)
  if(NOT EXISTS ${PROJECT_SOURCE_DIR}/${place})
    message(FATAL_ERROR "${header} forwards to ${place}, which does not exist")
  endif()
  set(text "#pragma once\n#include \"${place}\"  // IWYU pragma: export\n")
  if(NOT header MATCHES "/")
    string(APPEND text "#include \"version.hpp\"  // IWYU pragma: export\n")
  endif()
  set(aliases "")
  foreach(more IN LISTS ARGN)
    if(more MATCHES "\\.hpp$")
      string(APPEND text "#include \"${more}\"\n")
    elseif(more MATCHES "^(.+)=(.+)$")
      string(APPEND aliases "using ${CMAKE_MATCH_1} = ${CMAKE_MATCH_2};\n")
    else()
      string(APPEND aliases "using ${more};\n")
    endif()
  endforeach()
  if(aliases)
    string(REGEX MATCH "^[a-z]+" folder ${header})
    string(APPEND text "namespace starling::${folder} {\n${aliases}}\n")
  endif()
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/include/starling/${header} CONTENT "${text}" @ONLY)
  set(public_headers ${public_headers} ${place} PARENT_SCOPE)
endfunction()

file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/include/starling/version.hpp @ONLY CONTENT [[
#pragma once
#define STARLING_VERSION "@PROJECT_VERSION@"
#define STARLING_VERSION_MAJOR @PROJECT_VERSION_MAJOR@
#define STARLING_VERSION_MINOR @PROJECT_VERSION_MINOR@
#define STARLING_VERSION_PATCH @PROJECT_VERSION_PATCH@
]])

file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/released_headers.txt public_headers)
starling_forward(starling.hpp deploy/library/starling.hpp
  deploy/model/predictions.hpp deploy/model/trained_model.hpp)
starling_forward(extensions.hpp deploy/library/extension/extensions.hpp deploy/sandbox/task_run.hpp
  optimizers/onnx/onnx_form.hpp optimizers/reinforcement/environment.hpp)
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

# A line of this file holds the arguments of starling_forward.
set(moved_headers_file ${CMAKE_CURRENT_LIST_DIR}/moved_headers.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${moved_headers_file})
file(STRINGS ${moved_headers_file} moved_headers)
foreach(moved IN LISTS moved_headers)
  string(REPLACE " " ";" moved "${moved}")
  starling_forward(${moved})
endforeach()

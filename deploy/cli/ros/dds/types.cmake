# Compiles ros_types.idl into starling_program. idlc runs while CMake configures, because the
# linters read its header without building.

# Also without the bridge, so that the program's other sources are compiled the same way.
target_include_directories(starling_program SYSTEM PRIVATE ${PROJECT_BINARY_DIR}/ros_types)
if(NOT STARLING_ROS)
  return()
endif()
block()
  set(idl ${CMAKE_CURRENT_LIST_DIR}/ros_types.idl)
  set(folder ${PROJECT_BINARY_DIR}/ros_types)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${idl} ${CYCLONEDDS_IDLC})
  file(COPY ${idl} DESTINATION ${folder}/new)
  # Without type information (-t), DDS matches types by name, as ROS 2 does.
  execute_process(COMMAND ${CYCLONEDDS_IDLC} -t ros_types.idl
    WORKING_DIRECTORY ${folder}/new COMMAND_ERROR_IS_FATAL ANY)
  foreach(name IN ITEMS ros_types.c ros_types.h)
    file(COPY_FILE ${folder}/new/${name} ${folder}/${name} ONLY_IF_DIFFERENT)
  endforeach()
  # A target of its own, because the program's warning options are for C++.
  add_library(starling_ros_types OBJECT ${folder}/ros_types.c)
  target_include_directories(starling_ros_types SYSTEM PUBLIC ${CYCLONEDDS_INCLUDE})
  target_link_libraries(starling_program
    PRIVATE $<BUILD_INTERFACE:starling_ros_types> ${CYCLONEDDS_LIBRARY})
endblock()

cmake_minimum_required(VERSION 4.4)
project(own_protocol LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # the scan reads each source twice

if(NOT TARGET Starling::starling)  # it is there where this folder is part of Starling's own build
  find_package(Starling 0.1 REQUIRED)
endif()
# Nothing refers to these objects, so a linker would drop them from a static library.
add_library(own_components OBJECT huber.cpp token_ring.cpp)
target_link_libraries(own_components PUBLIC Starling::starling)
add_executable(own_protocol main.cpp)
target_link_libraries(own_protocol PRIVATE own_components)

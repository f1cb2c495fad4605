cmake_minimum_required(VERSION 4.4)
project(own_program LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # the scan reads each source twice

if(NOT TARGET Starling::starling)  # it is there where this folder is part of Starling's own build
  find_package(Starling 0.1 REQUIRED)
endif()
add_executable(own_program main.cpp)
target_link_libraries(own_program PRIVATE Starling::starling)

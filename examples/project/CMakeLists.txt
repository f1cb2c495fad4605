cmake_minimum_required(VERSION 4.4)
project(my_swarm LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # the scan reads each source twice

find_package(Starling 0.1 REQUIRED)
add_executable(my_swarm main.cpp)
target_link_libraries(my_swarm PRIVATE Starling::starling)

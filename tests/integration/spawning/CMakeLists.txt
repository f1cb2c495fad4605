cmake_minimum_required(VERSION 4.4)
project(spawning LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

find_package(Starling REQUIRED)
foreach(library IN ITEMS core starling)
  add_executable(with_${library} main.cpp)
  target_link_libraries(with_${library} PRIVATE Starling::${library})
endforeach()

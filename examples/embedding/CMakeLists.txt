cmake_minimum_required(VERSION 4.4)
project(embedding LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # the scan reads each source twice
if(NOT TARGET Starling::starling)
  find_package(Starling REQUIRED)
endif()
find_package(Armadillo REQUIRED)

add_executable(application main.cpp)
target_link_libraries(application PRIVATE Starling::starling prometheus-cpp::pull)
add_executable(matrices matrices.cpp)
target_link_libraries(matrices PRIVATE Starling::starling ${ARMADILLO_LIBRARIES})

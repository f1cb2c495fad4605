# As examples/project, but with Git instead of an installed Starling.
cmake_minimum_required(VERSION 4.4)
project(my_swarm LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # the scan reads each source twice

include(FetchContent)
FetchContent_Declare(starling GIT_REPOSITORY ${STARLING_REPOSITORY} GIT_TAG ${STARLING_COMMIT})
FetchContent_MakeAvailable(starling)

add_executable(my_swarm ${EXAMPLE}/main.cpp)
target_link_libraries(my_swarm PRIVATE Starling::starling)

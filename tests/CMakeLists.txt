find_package(doctest CONFIG REQUIRED)
# For clang, Debian's doctest includes <ciso646>, which has a #warning since GCC 15.
target_compile_options(doctest::doctest INTERFACE -Wno-cpp)

set(STARLING_TEST_DATA "${PROJECT_SOURCE_DIR}/../shared/data" CACHE PATH
  "Real data and outside vectors that tests read in place")

include(StarlingTests)

if(CMAKE_BUILD_TYPE STREQUAL Release)
  add_compile_options(-Og)
endif()
add_compile_definitions(DOCTEST_CONFIG_SUPER_FAST_ASSERTS _GLIBCXX_ASSERTIONS)

add_library(starling_test_main OBJECT support/main.cpp support/places.cpp)
target_link_libraries(starling_test_main PRIVATE doctest::doctest)
target_include_directories(starling_test_main PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_definitions(starling_test_main PRIVATE
  STARLING_TEST_DATA_DEFAULT="${STARLING_TEST_DATA}"
  STARLING_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  STARLING_BINARY_DIR="${PROJECT_BINARY_DIR}")

foreach(folder messages transports aggregation optimizers actors deploy)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*_test.cpp)
  if(NOT STARLING_SHELLS)  # then messages is built without OpenSSL
    list(FILTER sources EXCLUDE REGEX "/security/certificates/")
  endif()
  if(sources AND TARGET starling::${folder})
    starling_test(${folder}_tests SOURCES ${sources} DEPENDS starling::${folder})
  endif()
endforeach()
find_package(nlohmann_json CONFIG REQUIRED)
target_link_libraries(aggregation_tests PRIVATE nlohmann_json::nlohmann_json)
target_link_libraries(transports_tests PRIVATE nlohmann_json::nlohmann_json)
target_link_libraries(optimizers_tests PRIVATE starling::aggregation)  # rules on a device
target_link_libraries(messages_tests PRIVATE
  starling_msgpack nlohmann_json::nlohmann_json hwy::hwy)
if(TARGET actors_tests)  # members on a virtual clock, which the benchmark measures
  target_sources(actors_tests PRIVATE
    ${PROJECT_SOURCE_DIR}/deploy/experiments/bench/membership/simulated_swarm.cpp)
endif()
if(STARLING_SHELLS)
  include(core.cmake)
  add_subdirectory(conformance/channels)
  add_subdirectory(conformance/hosts)
endif()
foreach(folder IN ITEMS deploy simulation architecture integration python fuzz formal sanitizers)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()
include(environments.cmake)

# Starling without its modules: the library Starling::core, and the program starling-core.
set(core_objects "")
foreach(part IN ITEMS deploy actors optimizers aggregation transports messages)
  list(APPEND core_objects
    $<TARGET_OBJECTS:starling_${part}.core> $<TARGET_OBJECTS:starling_${part}.no_modules>)
endforeach()
set(core_libraries CAF::core yaml-cpp PkgConfig::SODIUM PkgConfig::OPENBLAS PkgConfig::LZ4
  PkgConfig::ZSTD PkgConfig::UTF8PROC ZLIB::ZLIB hwy::hwy Threads::Threads crypto
  $<BUILD_INTERFACE:BLAKE3::blake3> ${BLAKE3_LIBRARIES})

add_library(starling_core STATIC ${core_objects} $<TARGET_OBJECTS:starling_deploy.embedding>)
add_library(Starling::core ALIAS starling_core)
set_target_properties(starling_core PROPERTIES EXPORT_NAME core)
target_compile_features(starling_core PUBLIC cxx_std_20)
target_include_directories(starling_core INTERFACE
  $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<INSTALL_INTERFACE:include/starling>
  $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/include> $<INSTALL_INTERFACE:include>)
target_link_libraries(starling_core PRIVATE ${core_libraries} PUBLIC CAF::core)

if(STARLING_PROGRAM)
  add_executable(starling-core deploy/cli/main.cpp ${core_objects}
    $<TARGET_OBJECTS:starling_program.core> $<TARGET_OBJECTS:starling_program.no_modules>)
  target_include_directories(starling-core PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(starling-core PRIVATE starling_build ${core_libraries})
  set_target_properties(starling-core PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endif()

if(NOT STARLING_SHELLS)
  return()
endif()
add_executable(compile_kernels compile_kernels.cpp)
target_link_libraries(compile_kernels PRIVATE starling_build starling::optimizers)

set(suites "")
foreach(folder IN ITEMS optimizers aggregation actors deploy)
  list(APPEND suites $<TARGET_FILE:${folder}_tests>)
endforeach()
starling_script_test("devices: NVRTC compiles every kernel without spills"
  kernels_test.py Nvrtc $<TARGET_FILE:compile_kernels> ${suites} GROUP devices TIMEOUT 1800)
starling_script_test("devices: Oclgrind finds no race in the small cases"
  kernels_test.py Oclgrind $<TARGET_FILE:compile_kernels> ${suites} GROUP devices TIMEOUT 1800)
starling_script_test("devices: the drivers match their libraries' headers, and a simulated CUDA"
  drivers_test.py ${CMAKE_CXX_COMPILER} $<TARGET_FILE:optimizers_tests> GROUP devices)

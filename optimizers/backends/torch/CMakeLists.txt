# LibTorch apart: the program looks for this library when a swarm file names a TorchScript module.
find_path(TORCH_INCLUDE_DIR torch/script.h REQUIRED)
find_path(TORCH_API_INCLUDE_DIR torch/torch.h REQUIRED
  HINTS ${TORCH_INCLUDE_DIR}/torch/csrc/api/include)
find_library(TORCH_LIBRARY torch REQUIRED)
find_library(TORCH_CPU_LIBRARY torch_cpu REQUIRED)
find_library(C10_LIBRARY c10 REQUIRED)
add_library(starling_torch MODULE torch_model_driver.cpp)
set_target_properties(starling_torch PROPERTIES
  CXX_VISIBILITY_PRESET default LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
target_include_directories(starling_torch SYSTEM PRIVATE
  ${TORCH_INCLUDE_DIR} ${TORCH_API_INCLUDE_DIR})
target_link_libraries(starling_torch PRIVATE starling::optimizers
  ${TORCH_LIBRARY} ${TORCH_CPU_LIBRARY} ${C10_LIBRARY})
if(STARLING_INSTALL)
  install(TARGETS starling_torch LIBRARY DESTINATION lib/starling COMPONENT torch)
  install(FILES ${PROJECT_SOURCE_DIR}/LICENSE COMPONENT torch
    DESTINATION share/doc/starling-torch RENAME copyright)
endif()

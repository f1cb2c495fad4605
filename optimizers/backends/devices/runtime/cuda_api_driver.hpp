#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "optimizers/backends/devices/runtime/imported_driver.hpp"

namespace starling::optimizers::devices {

inline constexpr int cuda_error_out_of_memory = 2;
inline constexpr int cuda_error_not_found = 500;
inline constexpr int cu_device_attribute_max_shared_memory_per_block = 8;
inline constexpr int cu_device_attribute_compute_capability_major = 75;
inline constexpr int cu_device_attribute_compute_capability_minor = 76;
inline constexpr unsigned cu_stream_non_blocking = 1;
inline constexpr int cu_stream_capture_mode_thread_local = 1;
inline constexpr unsigned cu_event_disable_timing = 2;

/// What is used of CUDA's driver API, from version 12.
struct cuda_api {
  using size = std::size_t;
  using u32 = std::uint32_t;
  using u64 = std::uint64_t;

  shared_library library = load_library(
      "libcuda.so.1", "install NVIDIA's driver, and give a container access to the GPU");

  STARLING_IMPORT(cuInit, int(u32));
  STARLING_IMPORT(cuDriverGetVersion, int(int*));
  STARLING_IMPORT(cuGetErrorString, int(int, const char**));
  STARLING_IMPORT(cuDeviceGetCount, int(int*));
  STARLING_IMPORT(cuDeviceGet, int(int*, int));
  STARLING_IMPORT(cuDeviceGetName, int(char*, int, int));
  STARLING_IMPORT(cuDeviceGetAttribute, int(int*, int, int));
  STARLING_IMPORT(cuDevicePrimaryCtxRetain, int(void**, int));
  STARLING_IMPORT(cuDevicePrimaryCtxRelease_v2, int(int));
  STARLING_IMPORT(cuCtxPushCurrent_v2, int(void*));
  STARLING_IMPORT(cuCtxPopCurrent_v2, int(void**));

  STARLING_IMPORT(cuStreamCreate, int(void**, u32));
  STARLING_IMPORT(cuStreamSynchronize, int(void*));
  STARLING_IMPORT(cuStreamDestroy_v2, int(void*));
  STARLING_IMPORT(cuEventCreate, int(void**, u32));
  STARLING_IMPORT(cuEventRecord, int(void*, void*));
  STARLING_IMPORT(cuEventSynchronize, int(void*));
  STARLING_IMPORT(cuEventDestroy_v2, int(void*));

  STARLING_IMPORT(cuMemGetInfo_v2, int(size*, size*));
  STARLING_IMPORT(cuMemAlloc_v2, int(u64*, size));
  STARLING_IMPORT(cuMemFree_v2, int(u64));
  STARLING_IMPORT(cuMemHostAlloc, int(void**, size, u32));
  STARLING_IMPORT(cuMemFreeHost, int(void*));
  STARLING_IMPORT(cuMemcpyHtoDAsync_v2, int(u64, const void*, size, void*));
  STARLING_IMPORT(cuMemcpyDtoHAsync_v2, int(void*, u64, size, void*));

  STARLING_IMPORT(cuModuleLoadData, int(void**, const void*));
  STARLING_IMPORT(cuModuleGetFunction, int(void**, void*, const char*));
  STARLING_IMPORT(cuModuleUnload, int(void*));
  STARLING_IMPORT(cuLaunchKernel,
                  int(void*, u32, u32, u32, u32, u32, u32, u32, void*, void**, void**));

  STARLING_IMPORT(cuStreamBeginCapture_v2, int(void*, int));
  STARLING_IMPORT(cuStreamEndCapture, int(void*, void**));
  STARLING_IMPORT(cuGraphInstantiateWithFlags, int(void**, void*, u64));
  STARLING_IMPORT(cuGraphLaunch, int(void*, void*));
  STARLING_IMPORT(cuGraphExecDestroy, int(void*));
  STARLING_IMPORT(cuGraphDestroy, int(void*));
};

struct nvrtc_api {
  using size = std::size_t;

  shared_library library;

  STARLING_IMPORT(nvrtcVersion, int(int*, int*));
  STARLING_IMPORT(nvrtcGetErrorString, const char*(int));
  STARLING_IMPORT(nvrtcGetNumSupportedArchs, int(int*));
  STARLING_IMPORT(nvrtcGetSupportedArchs, int(int*));
  STARLING_IMPORT(nvrtcCreateProgram, int(void**, const char*, const char*, int, const char* const*,
                                          const char* const*));
  STARLING_IMPORT(nvrtcCompileProgram, int(void*, int, const char* const*));
  STARLING_IMPORT(nvrtcGetProgramLogSize, int(void*, size*));
  STARLING_IMPORT(nvrtcGetProgramLog, int(void*, char*));
  STARLING_IMPORT(nvrtcGetCUBINSize, int(void*, size*));
  STARLING_IMPORT(nvrtcGetCUBIN, int(void*, char*));
  STARLING_IMPORT(nvrtcDestroyProgram, int(void**));
};

inline constexpr int cuda_r_32f = 0;
inline constexpr int cuda_r_16bf = 14;
inline constexpr int cublas_status_alloc_failed = 3;
inline constexpr int cublas_op_n = 0;
inline constexpr int cublas_op_t = 1;
inline constexpr int cublas_compute_32f = 68;
inline constexpr int cublas_compute_32f_fast_tf32 = 77;
inline constexpr int cublaslt_matmul_desc_transa = 3;
inline constexpr int cublaslt_matmul_desc_transb = 4;
inline constexpr int cublaslt_matmul_pref_max_workspace_bytes = 1;
inline constexpr int cublaslt_matmul_pref_reduction_scheme_mask = 3;
inline constexpr int cublaslt_matmul_pref_min_alignment_a_bytes = 5;
inline constexpr int cublaslt_matmul_pref_min_alignment_b_bytes = 6;
inline constexpr int cublaslt_matmul_pref_min_alignment_c_bytes = 7;
inline constexpr int cublaslt_matmul_pref_min_alignment_d_bytes = 8;
inline constexpr std::uint32_t cublaslt_reduction_scheme_compute_type = 2;

/// cublasLtMatmulHeuristicResult_t
struct cublaslt_choice {
  std::array<std::uint64_t, 8> algorithm{};
  std::size_t workspace_bytes = 0;
  int state = 0;
  float waves = 0;
  std::array<int, 4> reserved{};
};

struct cublaslt_api {
  using size = std::size_t;
  using u64 = std::uint64_t;

  shared_library library;

  STARLING_IMPORT(cublasLtCreate, int(void**));
  STARLING_IMPORT(cublasLtDestroy, int(void*));
  STARLING_IMPORT(cublasLtGetStatusString, const char*(int));
  STARLING_IMPORT(cublasLtMatmulDescCreate, int(void**, int, int));
  STARLING_IMPORT(cublasLtMatmulDescSetAttribute, int(void*, int, const void*, size));
  STARLING_IMPORT(cublasLtMatmulDescDestroy, int(void*));
  STARLING_IMPORT(cublasLtMatrixLayoutCreate, int(void**, int, u64, u64, std::int64_t));
  STARLING_IMPORT(cublasLtMatrixLayoutDestroy, int(void*));
  STARLING_IMPORT(cublasLtMatmulPreferenceCreate, int(void**));
  STARLING_IMPORT(cublasLtMatmulPreferenceSetAttribute, int(void*, int, const void*, size));
  STARLING_IMPORT(cublasLtMatmulPreferenceDestroy, int(void*));
  STARLING_IMPORT(cublasLtMatmulAlgoGetHeuristic, int(void*, void*, void*, void*, void*, void*,
                                                      void*, int, cublaslt_choice*, int*));
  // The operands are addresses on the device.
  STARLING_IMPORT(cublasLtMatmul, int(void*, void*, const void*, const void*, void*, const void*,
                                      void*, const void*, const void*, void*, void*, void*,
                                      const void*, void*, size, void*));
};

}  // namespace starling::optimizers::devices

#pragma once

#include <cstddef>
#include <cstdint>

#include "optimizers/backends/devices/runtime/imported_driver.hpp"

namespace starling::optimizers::devices {

inline constexpr int cl_mem_object_allocation_failure = -4;
inline constexpr int cl_out_of_resources = -5;
inline constexpr int cl_out_of_host_memory = -6;
inline constexpr int cl_invalid_buffer_size = -61;
inline constexpr std::uint64_t cl_device_type_cpu = 2;
inline constexpr std::uint64_t cl_device_type_gpu = 4;
inline constexpr std::uint64_t cl_device_type_all = 0xffffffff;
inline constexpr std::uint32_t cl_device_type = 0x1000;
inline constexpr std::uint32_t cl_device_max_work_group_size = 0x1004;
inline constexpr std::uint32_t cl_device_max_mem_alloc_size = 0x1010;
inline constexpr std::uint32_t cl_device_single_fp_config = 0x101b;
inline constexpr std::uint32_t cl_device_global_mem_size = 0x101f;
inline constexpr std::uint32_t cl_device_local_mem_size = 0x1023;
inline constexpr std::uint32_t cl_device_name = 0x102b;
inline constexpr std::uint32_t cl_driver_version = 0x102d;
inline constexpr std::uint32_t cl_device_version = 0x102f;
inline constexpr std::uint32_t cl_device_double_fp_config = 0x1032;
inline constexpr std::uint64_t cl_fp_denorm = 1;
inline constexpr std::uint64_t cl_fp_correctly_rounded_divide_sqrt = 128;
inline constexpr std::uint64_t cl_mem_read_write = 1;
inline constexpr std::uint32_t cl_blocking = 1;
inline constexpr std::uint32_t cl_program_binary_sizes = 0x1165;
inline constexpr std::uint32_t cl_program_binaries = 0x1166;
inline constexpr std::uint32_t cl_program_build_log = 0x1183;
inline constexpr std::uint32_t cl_kernel_num_args = 0x1191;

/// Prefers what the process has already: Oclgrind and profilers preload their own implementation.
inline shared_library load_opencl() {
  Dl_info loaded{};
  const void* const known = ::dlsym(RTLD_DEFAULT, "clGetPlatformIDs");
  const bool is_loaded = known != nullptr && ::dladdr(known, &loaded) != 0;
  return load_library(is_loaded ? loaded.dli_fname : "libOpenCL.so.1",
                      "install ocl-icd-libopencl1");
}

/// What is used of OpenCL 1.2.
struct opencl_api {
  using size = std::size_t;
  using u32 = std::uint32_t;
  using u64 = std::uint64_t;

  shared_library library = load_opencl();

  STARLING_IMPORT(clGetPlatformIDs, int(u32, void**, u32*));
  STARLING_IMPORT(clGetDeviceIDs, int(void*, u64, u32, void**, u32*));
  STARLING_IMPORT(clGetDeviceInfo, int(void*, u32, size, void*, size*));
  STARLING_IMPORT(clCreateContext, void*(const void*, u32, void* const*, void*, void*, int*));
  STARLING_IMPORT(clReleaseContext, int(void*));
  STARLING_IMPORT(clCreateCommandQueue, void*(void*, void*, u64, int*));
  STARLING_IMPORT(clReleaseCommandQueue, int(void*));
  STARLING_IMPORT(clFlush, int(void*));
  STARLING_IMPORT(clFinish, int(void*));

  STARLING_IMPORT(clCreateBuffer, void*(void*, u64, size, void*, int*));
  STARLING_IMPORT(clReleaseMemObject, int(void*));
  STARLING_IMPORT(clEnqueueWriteBuffer,
                  int(void*, void*, u32, size, size, const void*, u32, void* const*, void**));
  STARLING_IMPORT(clEnqueueReadBuffer,
                  int(void*, void*, u32, size, size, void*, u32, void* const*, void**));
  STARLING_IMPORT(clEnqueueCopyBuffer,
                  int(void*, void*, void*, size, size, size, u32, void* const*, void**));

  STARLING_IMPORT(clCreateProgramWithSource, void*(void*, u32, const char**, const size*, int*));
  STARLING_IMPORT(clCreateProgramWithBinary,
                  void*(void*, u32, void* const*, const size*, const char**, int*, int*));
  STARLING_IMPORT(clBuildProgram, int(void*, u32, void* const*, const char*, void*, void*));
  STARLING_IMPORT(clGetProgramInfo, int(void*, u32, size, void*, size*));
  STARLING_IMPORT(clGetProgramBuildInfo, int(void*, void*, u32, size, void*, size*));
  STARLING_IMPORT(clReleaseProgram, int(void*));
  STARLING_IMPORT(clCreateKernel, void*(void*, const char*, int*));
  STARLING_IMPORT(clGetKernelInfo, int(void*, u32, size, void*, size*));
  STARLING_IMPORT(clSetKernelArg, int(void*, u32, size, const void*));
  STARLING_IMPORT(clEnqueueNDRangeKernel, int(void*, void*, u32, const size*, const size*,
                                              const size*, u32, void* const*, void**));
  STARLING_IMPORT(clReleaseKernel, int(void*));
};

inline constexpr int clblast_layout_row_major = 101;
inline constexpr int clblast_transpose_no = 111;
inline constexpr int clblast_transpose_yes = 112;

struct clblast_api {
  using size = std::size_t;

  shared_library library = load_library("libclblast.so.1", "install libclblast1");

  STARLING_IMPORT(CLBlastSgemm, int(int, int, int, size, size, size, float, void*, size, size,
                                    void*, size, size, float, void*, size, size, void**, void**));
};

}  // namespace starling::optimizers::devices

// The words of README.md in OpenCL C and in CUDA C++.

#ifdef __OPENCL_VERSION__

#pragma OPENCL FP_CONTRACT OFF
#ifdef cl_khr_fp64
#pragma OPENCL EXTENSION cl_khr_fp64 : enable
#endif

typedef ulong u64;
typedef long i64;

// All allocations lie in one buffer, and an address is an offset into it.
#define MEMORY memory_
#define MEMORY_PARAMETER __global uchar* memory_
#define AT(type, address) ((__global type*)(memory_ + (address)))
#define KERNEL(name, ...)                                                              \
  __kernel __attribute__((reqd_work_group_size(THREADS_X, THREADS_Y, THREADS_Z))) void \
  name(MEMORY_PARAMETER, __VA_ARGS__)
#define FUNCTION static inline __attribute__((always_inline))
#define GLOBAL __global
#define SHARED __attribute__((aligned(16))) __local
#define LOCAL __local
#define RESTRICT restrict
#define BARRIER barrier(CLK_LOCAL_MEM_FENCE | CLK_GLOBAL_MEM_FENCE)
#define PREFETCH(pointer)

#define THREAD_X ((uint)get_local_id(0))
#define THREAD_Y ((uint)get_local_id(1))
#define THREAD_Z ((uint)get_local_id(2))
#define BLOCK_X ((uint)get_group_id(0))
#define BLOCK_Y ((uint)get_group_id(1))
#define BLOCK_Z ((uint)get_group_id(2))
#define BLOCKS_X ((uint)get_num_groups(0))
#define BLOCKS_Y ((uint)get_num_groups(1))
#define BLOCKS_Z ((uint)get_num_groups(2))

#define FLOAT4(a, b, c, d) ((float4)((float)(a), (float)(b), (float)(c), (float)(d)))
#define bits_of(number) as_uint((float)(number))
#define float_of(bits) as_float((uint)(bits))

#else

typedef unsigned long long u64;
typedef long long i64;

#define MEMORY 0
#define MEMORY_PARAMETER int
// A plain cast would give a generic pointer, whose loads are slower.
#define AT(type, address) ((type*)__cvta_global_to_generic(address))
#define KERNEL(name, ...) \
  extern "C" __global__ void __launch_bounds__(THREADS_X * THREADS_Y * THREADS_Z) name(__VA_ARGS__)
#define FUNCTION static __device__ __forceinline__
#define GLOBAL
#define SHARED __shared__ __align__(16)
#define LOCAL
#define RESTRICT __restrict__
#define BARRIER __syncthreads()
#define PREFETCH(pointer) asm volatile("prefetch.L2 [%0];" : : "l"(pointer))

#define THREAD_X threadIdx.x
#define THREAD_Y threadIdx.y
#define THREAD_Z threadIdx.z
#define BLOCK_X blockIdx.x
#define BLOCK_Y blockIdx.y
#define BLOCK_Z blockIdx.z
#define BLOCKS_X gridDim.x
#define BLOCKS_Y gridDim.y
#define BLOCKS_Z gridDim.z

#define FLOAT4(a, b, c, d) make_float4(a, b, c, d)
#define bits_of(number) __float_as_uint(number)
#define float_of(bits) __uint_as_float(bits)
#ifndef INFINITY
#define INFINITY float_of(0x7f800000u)
#endif
#ifndef NAN
#define NAN float_of(0x7fffffffu)
#endif

#endif

typedef unsigned char u8;
typedef unsigned short u16;
typedef unsigned int u32;
typedef int i32;

#define UNROLL _Pragma("unroll")

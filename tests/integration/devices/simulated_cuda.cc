// libcuda and cuBLASLt on the processor, as far as Starling calls them, against their own headers.
// A stream does its work only when it is waited for, so a missing wait gives a wrong result. Misuse
// aborts. Of kernels it knows only `add_one`.
// It needs those headers, so drivers_test.py compiles it, and neither CMake nor the linters do.
#include <cublasLt.h>
#include <cuda.h>

#include <bit>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#define EXPECT(condition) \
  ((condition) ? void() : (std::fputs("CUDA misused: " #condition "\n", stderr), std::abort()))
// Begins a function that needs the context.
#define ENTER      \
  EXPECT(current); \
  const std::scoped_lock lock(mutex)

using work = std::vector<std::function<void()>>;
struct CUctx_st {
  std::size_t allocated = 0;
};
struct CUstream_st {
  work queued;
  std::size_t done = 0;
  std::optional<work> captured;

  void add(std::function<void()> step) { (captured ? *captured : queued).push_back(step); }
  void run_to(std::size_t end) {
    EXPECT(!captured);
    while (done < end) queued[done++]();
  }
};
struct CUevent_st {
  CUstream stream = nullptr;
  std::size_t place = 0;
};
struct CUgraph_st {
  work steps;
};
struct CUgraphExec_st : CUgraph_st {};

namespace {

constexpr std::size_t memory_bytes = std::size_t{200} << 20;  // for each context
constexpr auto ok = CUDA_SUCCESS;
constexpr auto blas_ok = CUBLAS_STATUS_SUCCESS;
thread_local CUcontext current = nullptr;
std::mutex mutex;
std::map<CUdeviceptr, std::size_t> allocations;

void* inside(CUdeviceptr first, std::size_t bytes) {
  auto next = allocations.upper_bound(first);
  EXPECT(next != allocations.begin() && first + bytes <= (--next)->first + next->second);
  return reinterpret_cast<void*>(first);
}

struct layout {
  cudaDataType type;
  std::uint64_t rows, columns;
  std::int64_t stride;

  float at(const void* first, bool transposed, std::size_t row, std::size_t column) const {
    if (transposed) std::swap(row, column);
    EXPECT(row < rows && column < columns);
    const auto i = column * stride + row;
    if (type == CUDA_R_32F) return static_cast<const float*>(first)[i];
    return std::bit_cast<float>(std::uint32_t{static_cast<const std::uint16_t*>(first)[i]} << 16);
  }
};
struct forms {
  bool a = false, b = false;
};

template <class Ours, class Handle>
cublasStatus_t make(Handle* handle, Ours value) {
  *handle = reinterpret_cast<Handle>(new Ours(value));
  return blas_ok;
}
template <class Ours>
Ours& held(void* handle) { return *static_cast<Ours*>(handle); }
template <class Ours>
cublasStatus_t drop(void* handle) { delete &held<Ours>(handle); return blas_ok; }

}  // namespace

CUresult cuInit(unsigned) { return ok; }
CUresult cuDriverGetVersion(int* version) { *version = CUDA_VERSION; return ok; }
CUresult cuGetErrorString(CUresult, const char** text) { *text = "simulated"; return ok; }
CUresult cuDeviceGetCount(int* count) { *count = 1; return ok; }
CUresult cuDeviceGet(CUdevice* device, int number) { *device = number; return ok; }
CUresult cuDeviceGetName(char* name, int size, CUdevice) {
  std::snprintf(name, size, "simulated GPU");
  return ok;
}
CUresult cuDeviceGetAttribute(int* value, CUdevice_attribute which, CUdevice) {
  *value = std::map{std::pair{CU_DEVICE_ATTRIBUTE_COMPUTE_CAPABILITY_MAJOR, 9},
                    {CU_DEVICE_ATTRIBUTE_COMPUTE_CAPABILITY_MINOR, 0},
                    {CU_DEVICE_ATTRIBUTE_MAX_SHARED_MEMORY_PER_BLOCK, 48 << 10}}.at(which);
  return ok;
}
CUresult cuDevicePrimaryCtxRetain(CUcontext* context, CUdevice) {
  *context = new CUctx_st;
  return ok;
}
CUresult cuDevicePrimaryCtxRelease(CUdevice) { EXPECT(!current); return ok; }
CUresult cuCtxPushCurrent(CUcontext context) { EXPECT(!current); current = context; return ok; }
CUresult cuCtxPopCurrent(CUcontext*) { EXPECT(current); current = nullptr; return ok; }

CUresult cuStreamCreate(CUstream* stream, unsigned) { ENTER; *stream = new CUstream_st; return ok; }
CUresult cuStreamSynchronize(CUstream stream) {
  ENTER;
  stream->run_to(stream->queued.size());
  return ok;
}
CUresult cuStreamDestroy(CUstream stream) {
  ENTER;
  EXPECT(stream->done == stream->queued.size());
  delete stream;
  return ok;
}
CUresult cuEventCreate(CUevent* event, unsigned) { ENTER; *event = new CUevent_st; return ok; }
CUresult cuEventRecord(CUevent event, CUstream stream) {
  ENTER;
  *event = {stream, stream->queued.size()};
  return ok;
}
CUresult cuEventSynchronize(CUevent event) {
  ENTER;
  if (event->stream) event->stream->run_to(event->place);
  return ok;
}
CUresult cuEventDestroy(CUevent event) { ENTER; delete event; return ok; }

CUresult cuMemGetInfo(std::size_t* free, std::size_t* total) {
  ENTER;
  *total = memory_bytes;
  *free = memory_bytes - current->allocated;
  return ok;
}
CUresult cuMemAlloc(CUdeviceptr* first, std::size_t bytes) {
  ENTER;
  if (current->allocated + bytes > memory_bytes) return CUDA_ERROR_OUT_OF_MEMORY;
  *first = reinterpret_cast<CUdeviceptr>(std::aligned_alloc(256, bytes));
  current->allocated += allocations[*first] = bytes;
  return ok;
}
CUresult cuMemFree(CUdeviceptr first) {
  ENTER;
  current->allocated -= allocations.at(first);
  allocations.erase(first);
  std::free(reinterpret_cast<void*>(first));
  return ok;
}
CUresult cuMemHostAlloc(void** first, std::size_t bytes, unsigned) {
  ENTER;
  *first = std::malloc(bytes);
  return ok;
}
CUresult cuMemFreeHost(void* first) { ENTER; std::free(first); return ok; }
CUresult cuMemcpyHtoDAsync(CUdeviceptr to, const void* from, std::size_t bytes, CUstream stream) {
  ENTER;
  stream->add([=] { std::memcpy(inside(to, bytes), from, bytes); });
  return ok;
}
CUresult cuMemcpyDtoHAsync(void* to, CUdeviceptr from, std::size_t bytes, CUstream stream) {
  ENTER;
  stream->add([=] { std::memcpy(to, inside(from, bytes), bytes); });
  return ok;
}

CUresult cuModuleLoadData(CUmodule* module, const void* image) {
  ENTER;
  EXPECT(std::memcmp(image, "\177ELF", 4) == 0);
  *module = reinterpret_cast<CUmodule>(&mutex);
  return ok;
}
CUresult cuModuleGetFunction(CUfunction* function, CUmodule, const char* name) {
  ENTER;
  *function = reinterpret_cast<CUfunction>(&mutex);
  return std::strcmp(name, "add_one") == 0 ? ok : CUDA_ERROR_NOT_FOUND;
}
CUresult cuModuleUnload(CUmodule) { ENTER; return ok; }
CUresult cuLaunchKernel(CUfunction, unsigned blocks, unsigned blocks_y, unsigned blocks_z,
                        unsigned threads, unsigned threads_y, unsigned threads_z, unsigned shared,
                        CUstream stream, void** arguments, void** extra) {
  ENTER;
  EXPECT(blocks > 0 && blocks_y * blocks_z * threads_y * threads_z == 1 && !shared && !extra);
  const auto first = held<CUdeviceptr>(arguments[0]);
  const auto count = std::min<std::size_t>(held<std::size_t>(arguments[1]), blocks * threads);
  stream->add([=] {
    auto* values = static_cast<float*>(inside(first, 4 * count));
    for (std::size_t i = 0; i < count; ++i) values[i] += 1;
  });
  return ok;
}

CUresult cuStreamBeginCapture(CUstream stream, CUstreamCaptureMode) {
  ENTER;
  EXPECT(!stream->captured);
  stream->captured.emplace();
  return ok;
}
CUresult cuStreamEndCapture(CUstream stream, CUgraph* graph) {
  ENTER;
  *graph = new CUgraph_st{stream->captured.value()};
  stream->captured.reset();
  return ok;
}
CUresult cuGraphInstantiateWithFlags(CUgraphExec* ready, CUgraph graph, unsigned long long) {
  ENTER;
  *ready = new CUgraphExec_st{*graph};
  return ok;
}
CUresult cuGraphLaunch(CUgraphExec ready, CUstream stream) {
  ENTER;
  for (const auto& step : ready->steps) stream->add(step);
  return ok;
}
CUresult cuGraphExecDestroy(CUgraphExec ready) { ENTER; delete ready; return ok; }
CUresult cuGraphDestroy(CUgraph graph) { ENTER; delete graph; return ok; }

cublasStatus_t cublasLtCreate(cublasLtHandle_t* handle) { ENTER; return make(handle, 0); }
cublasStatus_t cublasLtDestroy(cublasLtHandle_t handle) { return drop<int>(handle); }
const char* cublasLtGetStatusString(cublasStatus_t) { return "simulated"; }
cublasStatus_t cublasLtMatmulDescCreate(cublasLtMatmulDesc_t* made, cublasComputeType_t,
                                        cudaDataType_t scale) {
  EXPECT(scale == CUDA_R_32F);
  return make(made, forms{});
}
cublasStatus_t cublasLtMatmulDescSetAttribute(cublasLtMatmulDesc_t operation,
                                              cublasLtMatmulDescAttributes_t which,
                                              const void* value, std::size_t bytes) {
  EXPECT(bytes == 4);
  auto& both = held<forms>(operation);
  (which == CUBLASLT_MATMUL_DESC_TRANSA ? both.a : both.b) =
      *static_cast<const int*>(value) == CUBLAS_OP_T;
  return blas_ok;
}
cublasStatus_t cublasLtMatmulDescDestroy(cublasLtMatmulDesc_t made) { return drop<forms>(made); }
cublasStatus_t cublasLtMatrixLayoutCreate(cublasLtMatrixLayout_t* made, cudaDataType type,
                                          uint64_t rows, uint64_t columns, int64_t stride) {
  EXPECT(stride >= static_cast<int64_t>(rows));
  return make(made, layout{type, rows, columns, stride});
}
cublasStatus_t cublasLtMatrixLayoutDestroy(cublasLtMatrixLayout_t made) {
  return drop<layout>(made);
}
cublasStatus_t cublasLtMatmulPreferenceCreate(cublasLtMatmulPreference_t* made) {
  return make(made, 0);
}
cublasStatus_t cublasLtMatmulPreferenceSetAttribute(cublasLtMatmulPreference_t,
                                                    cublasLtMatmulPreferenceAttributes_t which,
                                                    const void*, std::size_t bytes) {
  EXPECT(bytes == (which == CUBLASLT_MATMUL_PREF_MAX_WORKSPACE_BYTES ? 8 : 4));
  return blas_ok;
}
cublasStatus_t cublasLtMatmulPreferenceDestroy(cublasLtMatmulPreference_t made) {
  return drop<int>(made);
}
cublasStatus_t cublasLtMatmulAlgoGetHeuristic(
    cublasLtHandle_t, cublasLtMatmulDesc_t, cublasLtMatrixLayout_t, cublasLtMatrixLayout_t,
    cublasLtMatrixLayout_t, cublasLtMatrixLayout_t, cublasLtMatmulPreference_t, int,
    cublasLtMatmulHeuristicResult_t results[], int* count) {
  results[0] = {.algo = {{7}}};
  *count = 1;
  return blas_ok;
}
cublasStatus_t cublasLtMatmul(cublasLtHandle_t, cublasLtMatmulDesc_t operation, const void* alpha,
                              const void* a, cublasLtMatrixLayout_t a_layout, const void* b,
                              cublasLtMatrixLayout_t b_layout, const void* beta, const void* c,
                              cublasLtMatrixLayout_t, void* d, cublasLtMatrixLayout_t d_layout,
                              const cublasLtMatmulAlgo_t* algorithm, void* workspace,
                              std::size_t workspace_bytes, cudaStream_t stream) {
  ENTER;
  EXPECT(c == d && algorithm->data[0] == 7);
  inside(reinterpret_cast<CUdeviceptr>(workspace), workspace_bytes);
  stream->add([=, form = held<forms>(operation), left = held<layout>(a_layout),
               right = held<layout>(b_layout), out = held<layout>(d_layout),
               scale = *static_cast<const float*>(alpha), keep = *static_cast<const float*>(beta)] {
    for (std::size_t i = 0; i < out.rows; ++i) {
      for (std::size_t j = 0; j < out.columns; ++j) {
        float sum = 0;
        for (std::size_t k = 0; k < (form.a ? left.rows : left.columns); ++k)
          sum += left.at(a, form.a, i, k) * right.at(b, form.b, k, j);
        float& result = static_cast<float*>(d)[j * out.stride + i];
        result = scale * sum + (keep == 0 ? 0 : keep * result);
      }
    }
  });
  return blas_ok;
}

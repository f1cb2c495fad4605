#include "optimizers/backends/devices/device_driver.hpp"
#include "optimizers/backends/devices/staged_device_driver.hpp"

namespace starling::optimizers {

namespace {

class cuda_device final : public staged_device {
 public:
  cuda_device() {
    int count = 0;
    if (const int status = cuda_.ask<int>("cudaGetDeviceCount", &count); status != 0) {
      throw std::runtime_error(std::string("CUDA knows no device: ") +
                               cuda_.ask<const char*>("cudaGetErrorString", status));
    }
    void* handle = nullptr;
    blas_.call("cublasCreate_v2", &handle);
    handle_ = blas_.own(handle, "cublasDestroy_v2");
  }
  [[nodiscard]] std::string name() const override { return "device 0, by CUDA"; }

 private:
  static constexpr int to_device = 1, to_host = 2;  // cudaMemcpyKind

  std::shared_ptr<void> allocate(std::size_t bytes) override {
    void* memory = nullptr;
    cuda_.call("cudaMalloc", &memory, bytes);
    return cuda_.own(memory, "cudaFree");
  }
  void upload(const float* from, void* to, std::size_t bytes) override {
    cuda_.call("cudaMemcpy", to, from, bytes, to_device);
  }
  void download(void* from, float* to, std::size_t bytes) override {
    cuda_.call("cudaMemcpy", to, from, bytes, to_host);
  }
  /// cuBLAS counts by columns, so it is asked for cᵀ = bᵀ aᵀ.
  void sgemm(const matrix_product& what, operand a, operand b, operand c) override {
    const auto n = [](std::size_t size) { return static_cast<int>(size); };
    const float keep = what.adds ? 1 : 0;
    blas_.call("cublasSgemm_v2", handle_.get(), int{what.b_transposed}, int{what.a_transposed},
               n(what.shape.columns), n(what.shape.rows), n(what.shape.depth), &what.scale,
               b.memory, n(b.row), a.memory, n(a.row), &keep, c.memory, n(c.row));
  }

  static constexpr const char* remedy =
      "install CUDA 11, 12 or 13, or name its folder in LD_LIBRARY_PATH";
  shared_library cuda_{{"libcudart.so", "libcudart.so.13", "libcudart.so.12", "libcudart.so.11.0"},
                       remedy};
  shared_library blas_{{"libcublas.so", "libcublas.so.13", "libcublas.so.12", "libcublas.so.11"},
                       remedy};
  std::shared_ptr<void> handle_;
};

}  // namespace

std::shared_ptr<matrix_device> open_cuda() {
  return std::make_shared<cuda_device>();
}

}  // namespace starling::optimizers

#include <algorithm>
#include <cstdint>

#include "optimizers/backends/devices/device_driver.hpp"
#include "optimizers/backends/devices/staged_device_driver.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

namespace {

class opencl_device final : public staged_device {
 public:
  [[nodiscard]] std::string name() const override {
    std::array<char, 1024> text{};
    cl_.call("clGetDeviceInfo", device_, device_name, text.size() - 1, text.data(), none);
    return std::string(text.data()) + ", by OpenCL";
  }

 private:
  // As CL/cl.h and clblast_c.h have them.
  static constexpr std::uint64_t gpu = 4, any_type = 0xffffffff, read_write = 1, in_order = 0;
  static constexpr std::uint32_t device_name = 0x102b, blocking = 1;
  static constexpr int row_major = 101, as_stored = 111, transposed = 112;
  static constexpr std::size_t no_offset = 0;
  static constexpr void* none = nullptr;

  [[nodiscard]] void* find_device() const {
    constexpr std::uint32_t platforms_max = 16;
    std::array<void*, platforms_max> platforms{};
    std::uint32_t count = 0;
    cl_.ask<int>("clGetPlatformIDs", platforms_max, platforms.data(), &count);
    for (const std::uint64_t type : {gpu, any_type}) {
      for (std::uint32_t i = 0; i < std::min(count, platforms_max); ++i) {
        void* found = nullptr;
        if (cl_.ask<int>("clGetDeviceIDs", platforms[i], type, 1U, &found, none) == 0) return found;
      }
    }
    throw std::runtime_error(
        "OpenCL knows no device: install the driver of your GPU, or "
        "pocl-opencl-icd to try it on the processor");
  }
  std::shared_ptr<void> create(const char* function, const char* release, auto... arguments) const {
    int status = 0;
    void* const made = cl_.ask<void*>(function, arguments..., &status);
    shared_library::check(function, status);
    return cl_.own(made, release);
  }

  std::shared_ptr<void> allocate(std::size_t bytes) override {
    return create("clCreateBuffer", "clReleaseMemObject", context_.get(), read_write, bytes, none);
  }
  void upload(const float* from, void* to, std::size_t bytes) override {
    cl_.call("clEnqueueWriteBuffer", queue_.get(), to, blocking, no_offset, bytes, from, 0U, none,
             none);
  }
  void download(void* from, float* to, std::size_t bytes) override {
    cl_.call("clEnqueueReadBuffer", queue_.get(), from, blocking, no_offset, bytes, to, 0U, none,
             none);
  }
  void sgemm(const matrix_product& what, operand a, operand b, operand c) override {
    void* queue = queue_.get();
    blas_.call("CLBlastSgemm", row_major, what.a_transposed ? transposed : as_stored,
               what.b_transposed ? transposed : as_stored, what.shape.rows, what.shape.columns,
               what.shape.depth, what.scale, a.memory, no_offset, a.row, b.memory, no_offset, b.row,
               what.adds ? 1.0F : 0.0F, c.memory, no_offset, c.row, &queue, none);
  }

  shared_library blas_{{"libclblast.so.1"}, "install libclblast1"};
  shared_library cl_{{"libOpenCL.so.1"}, "install ocl-icd-libopencl1"};
  void* device_ = find_device();
  std::shared_ptr<void> context_ =
      create("clCreateContext", "clReleaseContext", none, 1U, &device_, none, none);
  std::shared_ptr<void> queue_ =
      create("clCreateCommandQueue", "clReleaseCommandQueue", context_.get(), device_, in_order);
};

}  // namespace

std::shared_ptr<matrix_device> open_opencl() {
  return std::make_shared<opencl_device>();
}

void register_devices(registry& into) {
  into.open_opencl = open_opencl;
  into.open_cuda = open_cuda;
}

}  // namespace starling::optimizers

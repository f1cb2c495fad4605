#include "optimizers/backends/devices/runtime/opencl_queue_driver.hpp"

#include <algorithm>
#include <format>
#include <limits>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/runtime/kernel_cache_driver.hpp"
#include "optimizers/backends/devices/runtime/launch_checks.hpp"
#include "optimizers/backends/devices/runtime/opencl_api_driver.hpp"

namespace starling::optimizers::devices {

namespace {

using opencl_object = std::shared_ptr<void>;

void check_opencl(const char* function, int status) {
  if (status == 0) return;
  throw device_error(device_error::kind::failed,
                     std::format("{} failed with OpenCL's status {}", function, status));
}

void call_opencl(const auto& function, auto... arguments) {
  check_opencl(function.name(), function(arguments...));
}

/// For a function that returns an object, and its status in a last parameter.
opencl_object create_opencl(const auto& create, const auto& release, auto... arguments) {
  int status = 0;
  void* const made = create(arguments..., &status);
  check_opencl(create.name(), status);
  return {made, release};
}

/// For a function that first tells the size of a text, and then the text.
std::string opencl_text(const auto& function, auto... arguments) {
  std::size_t size = 0;
  call_opencl(function, arguments..., std::size_t{0}, nullptr, &size);
  std::string text(size + 1, '\0');
  call_opencl(function, arguments..., text.size(), text.data(), nullptr);
  text.resize(text.find('\0'));
  return text;
}

/// 0 if the device does not know the property.
template <class Number = std::uint64_t>
Number opencl_number(const opencl_api& cl, void* device, std::uint32_t property) {
  Number value = 0;
  return cl.clGetDeviceInfo(device, property, sizeof value, &value, nullptr) == 0 ? value : 0;
}

std::vector<void*> opencl_devices(const opencl_api& cl) {
  constexpr std::uint32_t listed_max = 64;
  const auto list = [](const auto& function, auto... arguments) {
    std::vector<void*> found(listed_max);
    std::uint32_t count = 0;
    if (function(arguments..., listed_max, found.data(), &count) != 0) count = 0;
    found.resize(std::min<std::size_t>(count, found.size()));
    return found;
  };
  // PoCL's first call must not run beside another.
  static std::mutex first_call;
  const std::scoped_lock lock(first_call);
  std::vector<void*> all;
  for (void* platform : list(cl.clGetPlatformIDs))
    all.append_range(list(cl.clGetDeviceIDs, platform, cl_device_type_all));
  std::ranges::stable_partition(all, [&](void* device) {
    return (opencl_number(cl, device, cl_device_type) & cl_device_type_gpu) != 0;
  });
  return all;
}

void* opencl_device_numbered(const opencl_api& cl, std::size_t number) {
  const auto all = opencl_devices(cl);
  if (number < all.size()) return all[number];
  if (all.empty()) {
    throw device_error(device_error::kind::unavailable,
                       "OpenCL knows no device\nhint: install the driver of your GPU, or "
                       "pocl-opencl-icd to try it on the processor");
  }
  std::vector<std::string> names;
  names.reserve(all.size());
  for (void* device : all) names.push_back(opencl_text(cl.clGetDeviceInfo, device, cl_device_name));
  throw number_error("OpenCL", number, names);
}

device_facts opencl_facts(const opencl_api& cl, void* device) {
  const auto number = [&](std::uint32_t property) { return opencl_number(cl, device, property); };
  // While the buffer grows, there are two.
  const auto bytes =
      std::min(number(cl_device_max_mem_alloc_size), number(cl_device_global_mem_size) / 2);
  return {.driver = driver_kind::opencl,
          .name = opencl_text(cl.clGetDeviceInfo, device, cl_device_name) + ", by OpenCL",
          .memory_bytes = bytes / range_allocator::alignment * range_allocator::alignment,
          .shared_bytes = static_cast<std::uint32_t>(number(cl_device_local_mem_size)),
          .has_doubles = number(cl_device_double_fp_config) != 0,
          .is_processor = (number(cl_device_type) & cl_device_type_cpu) != 0};
}

/// Throws: device_error unless the device can compute as kernels/README.md promises.
std::string opencl_options(const opencl_api& cl, void* device, const device_facts& facts) {
  const auto require = [&](bool holds, const char* ability) {
    if (holds) return;
    throw device_error(
        device_error::kind::unavailable,
        std::format("{} lacks {}\nhint: choose another device", facts.name, ability));
  };
  const auto floats = opencl_number(cl, device, cl_device_single_fp_config);
  const bool can_round = (floats & cl_fp_correctly_rounded_divide_sqrt) != 0;
  require((floats & cl_fp_denorm) != 0, "subnormal numbers");
  require(can_round || facts.is_processor, "correctly rounded division");
  require(opencl_number<std::size_t>(cl, device, cl_device_max_work_group_size) >= threads_max,
          "blocks of 256 threads");
  // PoCL would print the number of warnings.
  return std::string("-cl-std=CL1.2 -w") +
         (can_round ? " -cl-fp32-correctly-rounded-divide-sqrt" : "");
}

/// OpenCL 1.2 has no pointers between buffers, so all memory is one buffer that grows by copying.
class opencl_queue final : public device_queue {
 public:
  opencl_queue(std::size_t number, const std::optional<std::filesystem::path>& cache)
      : device_(opencl_device_numbered(cl_, number)),
        cache_(cache.value_or(facts_.is_processor ? "" : kernel_cache::default_folder()),
               compiler_description()) {}

  [[nodiscard]] device_facts facts() const override { return facts_; }

  void grow(range_allocator& free, std::uint64_t bytes) override {
    // Oclgrind keeps a record for each byte, and a processor's memory is the host's.
    const std::uint64_t least = facts_.is_processor ? 64U << 10U : 64U << 20U;
    const auto needed = size_ + bytes - free.free_before(size_);
    if (needed > facts_.memory_bytes) throw memory_error(facts_, bytes);
    const auto ample = std::clamp(std::max(least, 2 * size_), needed, facts_.memory_bytes);
    const auto before = size_;
    if (!resize(ample) && !resize(needed)) throw memory_error(facts_, bytes);
    free.add({.first = before, .size = size_ - before});
  }
  void upload(std::span<const std::byte> from, address to) override {
    call_opencl(cl_.clEnqueueWriteBuffer, queue_.get(), buffer_.get(), cl_blocking, to, from.size(),
                from.data(), 0U, nullptr, nullptr);
  }
  void download(address from, std::span<std::byte> to) override {
    call_opencl(cl_.clEnqueueReadBuffer, queue_.get(), buffer_.get(), cl_blocking, from, to.size(),
                to.data(), 0U, nullptr, nullptr);
  }
  void finish() override { call_opencl(cl_.clFinish, queue_.get()); }

  [[nodiscard]] std::unique_ptr<compiled_kernel> compile(const kernel_request& request,
                                                         const std::string& text) override {
    auto program = cached_program(text);
    if (!program) program = new_program(request, text);
    int status = 0;
    void* const made = cl_.clCreateKernel(program.get(), request.entry.c_str(), &status);
    if (status != 0) throw compilation_error(request, "the file has no such entry point");
    return std::make_unique<kernel>(*this, opencl_object(made, cl_.clReleaseKernel));
  }

  [[nodiscard]] bool multiplies_bfloat16() const override { return false; }
  [[nodiscard]] queue_work plan(const library_product& product) override {
    if (!blas_) blas_ = std::make_unique<clblast_api>();
    const auto end_of = [](address first, std::uint64_t rows, std::uint64_t stride) {
      return (first / sizeof(float)) + (rows * stride);
    };
    if (std::max({end_of(product.a.first, stored_a(product).rows, product.a.stride),
                  end_of(product.b.first, stored_b(product).rows, product.b.stride),
                  end_of(product.c, product.rows, product.c_stride)}) >
        std::uint64_t{std::numeric_limits<int>::max()}) {
      throw device_error(device_error::kind::out_of_memory,
                         "CLBlast reaches only the first 8 GiB of " + facts_.name);
    }
    return [this, product] { multiply(product); };
  }
  [[nodiscard]] queue_work record(queue_work work) override {
    return [this, work = std::move(work)] {
      work();
      call_opencl(cl_.clFlush, queue_.get());
    };
  }

 private:
  class kernel final : public compiled_kernel {
   public:
    kernel(const opencl_queue& owner, opencl_object handle)
        : owner_(owner), handle_(std::move(handle)) {
      call_opencl(owner_.cl_.clGetKernelInfo, handle_.get(), cl_kernel_num_args, sizeof parameters_,
                  &parameters_, nullptr);
    }
    void enqueue(const launch& what) const override {
      STARLING_ASSERT(what.arguments.size() + 1 == parameters_,
                      "a launch's arguments do not match its kernel's parameters");
      const auto& cl = owner_.cl_;
      void* const buffer = owner_.buffer_.get();
      std::uint32_t index = 0;
      call_opencl(cl.clSetKernelArg, handle_.get(), index, sizeof buffer,
                  static_cast<const void*>(&buffer));
      for (const auto& one : what.arguments)
        call_opencl(cl.clSetKernelArg, handle_.get(), ++index, sizeof one, &one);
      const auto [x, y, z] = what.kernel.threads;
      const std::array<std::size_t, 3> block{x, y, z};
      const std::array grid{block[0] * what.blocks[0], block[1] * what.blocks[1],
                            block[2] * what.blocks[2]};
      call_opencl(cl.clEnqueueNDRangeKernel, owner_.queue_.get(), handle_.get(), 3U, nullptr,
                  grid.data(), block.data(), 0U, nullptr, nullptr);
    }

   private:
    const opencl_queue& owner_;
    opencl_object handle_;
    std::uint32_t parameters_ = 0;
  };

  /// False if there is too little memory, which a driver may notice only when a buffer is used.
  bool resize(std::uint64_t size) {
    finish();  // so a failure below is not that of earlier work
    int status = 0;
    void* const made =
        cl_.clCreateBuffer(context_.get(), cl_mem_read_write, size, nullptr, &status);
    opencl_object larger;
    if (status == 0) {
      larger = opencl_object(made, cl_.clReleaseMemObject);
      status = cl_.clEnqueueCopyBuffer(queue_.get(), buffer_.get(), made, 0, 0, size_, 0, nullptr,
                                       nullptr);
    }
    if (status == 0) status = cl_.clFinish(queue_.get());
    if (status == cl_mem_object_allocation_failure || status == cl_out_of_resources ||
        status == cl_out_of_host_memory || status == cl_invalid_buffer_size) {
      return false;
    }
    check_opencl("growing a buffer", status);
    buffer_ = std::move(larger);
    size_ = size;
    return true;
  }

  [[nodiscard]] std::string compiler_description() const {
    return std::format("{}\n{}\n{}\n{}", facts_.name,
                       opencl_text(cl_.clGetDeviceInfo, device_, cl_device_version),
                       opencl_text(cl_.clGetDeviceInfo, device_, cl_driver_version), options_);
  }

  [[nodiscard]] bool build(const opencl_object& program) const {
    return cl_.clBuildProgram(program.get(), 1, &device_, options_.c_str(), nullptr, nullptr) == 0;
  }

  [[nodiscard]] opencl_object cached_program(const std::string& text) const {
    const auto binary = cache_.find(text);
    if (!binary) return nullptr;
    const char* bytes = binary->data();
    const auto size = binary->size();
    int status = 0;
    void* const made =
        cl_.clCreateProgramWithBinary(context_.get(), 1, &device_, &size, &bytes, nullptr, &status);
    if (status != 0) return nullptr;
    const opencl_object program(made, cl_.clReleaseProgram);
    return build(program) ? program : nullptr;
  }

  [[nodiscard]] opencl_object new_program(const kernel_request& request,
                                          const std::string& text) const {
    const char* source = text.c_str();
    auto program = create_opencl(cl_.clCreateProgramWithSource, cl_.clReleaseProgram,
                                 context_.get(), 1U, &source, nullptr);
    if (!build(program)) {
      throw compilation_error(request, opencl_text(cl_.clGetProgramBuildInfo, program.get(),
                                                   device_, cl_program_build_log));
    }
    if (!cache_.has_folder()) return program;
    std::size_t size = 0;
    cl_.clGetProgramInfo(program.get(), cl_program_binary_sizes, sizeof size, &size, nullptr);
    std::string binary(size, '\0');
    char* bytes = binary.data();
    if (size > 0 && cl_.clGetProgramInfo(program.get(), cl_program_binaries, sizeof bytes,
                                         static_cast<void*>(&bytes), nullptr) == 0) {
      cache_.store(text, binary);
    }
    return program;
  }

  void multiply(const library_product& product) const {
    const auto form = [](const product_factor& factor) {
      return factor.is_transposed ? clblast_transpose_yes : clblast_transpose_no;
    };
    void* queue = queue_.get();
    void* const all = buffer_.get();
    const auto& [rows, columns, depth, a, b, c, c_stride, alpha, beta, format] = product;
    call_opencl(blas_->CLBlastSgemm, clblast_layout_row_major, form(a), form(b), rows, columns,
                depth, alpha, all, a.first / sizeof(float), a.stride, all, b.first / sizeof(float),
                b.stride, beta, all, c / sizeof(float), c_stride, &queue, nullptr);
  }

  opencl_api cl_;
  void* device_;
  device_facts facts_ = opencl_facts(cl_, device_);
  std::string options_ = opencl_options(cl_, device_, facts_);
  kernel_cache cache_;
  opencl_object context_ = create_opencl(cl_.clCreateContext, cl_.clReleaseContext, nullptr, 1U,
                                         &device_, nullptr, nullptr);
  opencl_object queue_ = create_opencl(cl_.clCreateCommandQueue, cl_.clReleaseCommandQueue,
                                       context_.get(), device_, std::uint64_t{0});
  std::uint64_t size_ = range_allocator::alignment;  ///< The start is never free: 0 is no address.
  opencl_object buffer_ = create_opencl(cl_.clCreateBuffer, cl_.clReleaseMemObject, context_.get(),
                                        cl_mem_read_write, size_, nullptr);
  std::unique_ptr<clblast_api> blas_;
};

}  // namespace

std::unique_ptr<device_queue> open_opencl_queue(std::size_t number,
                                                const std::optional<std::filesystem::path>& cache) {
  return std::make_unique<opencl_queue>(number, cache);
}

}  // namespace starling::optimizers::devices

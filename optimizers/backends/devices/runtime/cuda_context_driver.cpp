#include "optimizers/backends/devices/runtime/cuda_context_driver.hpp"

#include <array>
#include <format>
#include <string>
#include <utility>
#include <vector>

#include "optimizers/backends/devices/runtime/nvidia_libraries_driver.hpp"
#include "optimizers/backends/devices/runtime/nvrtc_driver.hpp"
#include "optimizers/backends/devices/runtime/queued_device_driver.hpp"

namespace starling::optimizers::devices {

namespace {

std::string cuda_status_text(const cuda_api& cu, int status) {
  const char* text = nullptr;
  if (cu.cuGetErrorString(status, &text) != 0 || text == nullptr) text = "unknown error";
  return std::format("{} (status {})", text, status);
}

class cuda_allocation final : public allocation {
 public:
  cuda_allocation(const cuda_context& context, address first) : context_(context), first_(first) {}
  ~cuda_allocation() override { context_.status_of(context_.api().cuMemFree_v2, first_); }
  [[nodiscard]] address first() const override { return first_; }

 private:
  const cuda_context& context_;
  address first_;
};

}  // namespace

cuda_context::cuda_context(std::size_t number) {
  const int device = find_device(number);
  int version = 0;
  check("cuDriverGetVersion", cu_.cuDriverGetVersion(&version));
  cuda_major_ = version / 1000;
  if (cuda_major_ < cuda_major_min) {
    throw device_error(device_error::kind::unavailable,
                       std::format("NVIDIA's driver is for CUDA {}\nhint: install one for CUDA {} "
                                   "or later",
                                   cuda_major_, cuda_major_min));
  }
  void* primary = nullptr;
  check("cuDevicePrimaryCtxRetain", cu_.cuDevicePrimaryCtxRetain(&primary, device));
  context_ = {primary, [this, device](void*) { cu_.cuDevicePrimaryCtxRelease_v2(device); }};
  stream_ = create(cu_.cuStreamCreate, cu_.cuStreamDestroy_v2, cu_stream_non_blocking);

  const auto attribute = [&](int which) {
    int value = 0;
    call(cu_.cuDeviceGetAttribute, &value, which, device);
    return value;
  };
  architecture_ = (10 * attribute(cu_device_attribute_compute_capability_major)) +
                  attribute(cu_device_attribute_compute_capability_minor);
  std::size_t free = 0;
  std::size_t total = 0;
  call(cu_.cuMemGetInfo_v2, &free, &total);
  const int shared = attribute(cu_device_attribute_max_shared_memory_per_block);
  facts_ = {.driver = driver_kind::cuda,
            .name = name_of(device) + ", by CUDA",
            .memory_bytes = free,
            .shared_bytes = static_cast<std::uint32_t>(shared),
            .has_doubles = true,
            .has_tensor_cores = has_tensor_cores(architecture_)};
}

void cuda_context::check(const char* function, int status) const {
  if (status == 0) return;
  using enum device_error::kind;
  throw device_error(status == cuda_error_out_of_memory ? out_of_memory : failed,
                     std::format("{}: {}", function, cuda_status_text(cu_, status)));
}

memory cuda_context::try_allocate(std::size_t bytes) const {
  address first = 0;
  const int status = status_of(cu_.cuMemAlloc_v2, &first, bytes);
  if (status == cuda_error_out_of_memory) return nullptr;
  check("cuMemAlloc", status);
  return std::make_shared<cuda_allocation>(*this, first);
}

int cuda_context::find_device(std::size_t number) const {
  int count = 0;
  int status = cu_.cuInit(0);
  if (status == 0) status = cu_.cuDeviceGetCount(&count);
  if (count == 0) {
    throw device_error(device_error::kind::unavailable,
                       "CUDA knows no device: " + cuda_status_text(cu_, status) +
                           "\nhint: see what nvidia-smi says, and CUDA_VISIBLE_DEVICES");
  }
  std::vector<std::string> names;
  for (int i = 0; i < count; ++i) {
    int device = 0;
    check("cuDeviceGet", cu_.cuDeviceGet(&device, i));
    if (std::cmp_equal(i, number)) return device;
    names.push_back(name_of(device));
  }
  throw number_error("CUDA", number, names);
}

std::string cuda_context::name_of(int device) const {
  constexpr int length_max = 255;
  std::array<char, length_max + 1> name{};
  check("cuDeviceGetName", cu_.cuDeviceGetName(name.data(), length_max, device));
  return name.data();
}

}  // namespace starling::optimizers::devices

#include "optimizers/backends/devices/run_device.hpp"

#include <utility>

#include "optimizers/backends/devices/runtime/device_tensor.hpp"
#include "optimizers/backends/devices/runtime/open_driver.hpp"
#include "optimizers/backends/devices/training/load_model.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers::devices {

namespace {

class run_device final : public compute_device {
 public:
  explicit run_device(std::shared_ptr<device> opened) : device_(std::move(opened)) {}

  [[nodiscard]] std::string name() const override { return device_->facts().name; }
  [[nodiscard]] std::uint64_t memory_bytes() const override {
    return device_->facts().memory_bytes;
  }
  [[nodiscard]] bool has_doubles() const override { return device_->facts().has_doubles; }
  [[nodiscard]] device_counts counts() const override {
    const auto used = device_->usage();
    return {.bytes_allocated = used.bytes_allocated,
            .bytes_uploaded = used.bytes_uploaded,
            .bytes_downloaded = used.bytes_downloaded,
            .tensors_downloaded = used.tensors_downloaded,
            .launches = used.launches};
  }

  [[nodiscard]] std::unique_ptr<device_model> load(std::shared_ptr<const model> learned,
                                                   std::size_t micro_batches) override {
    return load_model(device_, std::move(learned), micro_batches);
  }
  [[nodiscard]] std::optional<std::string> difference_from_processor(
      device_model& loaded, const model& learned, const messages::tensor& parameters,
      std::shared_ptr<const dataset> data) override {
    return devices::difference_from_processor(loaded, learned, parameters, std::move(data));
  }
  [[nodiscard]] messages::tensor uploaded(const messages::tensor& values) override {
    return devices::uploaded(*device_, values);
  }
  void finish() override { device_->finish(); }

 private:
  std::shared_ptr<device> device_;
};

std::shared_ptr<compute_device> open_for_run(const starling::strategy::local_work& work) {
  const bool is_cuda = work.device == starling::strategy::device::cuda;
  return for_run(
      open_device(is_cuda ? driver_kind::cuda : driver_kind::opencl, work.device_number));
}

}  // namespace

std::shared_ptr<compute_device> for_run(std::shared_ptr<device> opened) {
  return std::make_shared<run_device>(std::move(opened));
}

}  // namespace starling::optimizers::devices

namespace starling::optimizers {

void register_devices(registry& into) {
  into.open_device = devices::open_for_run;
  into.unsupported_part = devices::unsupported_part;
  into.working_bytes = devices::working_bytes;
}

}  // namespace starling::optimizers

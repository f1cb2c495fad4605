#include "optimizers/backends/devices/runtime/device_tensor.hpp"

#include <utility>

#include "messages/assertion.hpp"

namespace starling::optimizers::devices {

namespace {

class tensor_storage final : public messages::device_storage {
 public:
  tensor_storage(device& on, memory held, devices::address first)
      : device_(on.shared_from_this()), held_(std::move(held)), first_(first) {}

  [[nodiscard]] const void* owner() const override { return device_.get(); }
  [[nodiscard]] std::uint64_t address() const override { return first_; }
  void download(std::span<float> to) const override {
    device_->download(first_, std::as_writable_bytes(to));
    device_->count_tensor_download();
  }
  [[nodiscard]] std::shared_ptr<const messages::device_arithmetic> arithmetic() const override {
    return arithmetic_on(device_);
  }

 private:
  std::shared_ptr<device> device_;
  memory held_;
  devices::address first_;
};

}  // namespace

messages::tensor tensor_at(device& on, memory held, address first, std::size_t size,
                           std::optional<bool> all_finite) {
  if (size == 0) return {};
  STARLING_ASSERT(held != nullptr && first >= held->first(), "a tensor lies outside its memory");
  return messages::tensor::on_device(std::make_shared<tensor_storage>(on, std::move(held), first),
                                     size, all_finite);
}

bool is_on(const device& on, const messages::tensor& values) {
  const auto* storage = values.device().storage;
  return storage != nullptr && storage->owner() == &on;
}

messages::tensor uploaded(device& on, const messages::tensor& values) {
  if (values.empty() || is_on(on, values)) return values;
  const auto bytes = std::as_bytes(values.values());
  const auto held = on.allocate(bytes.size());
  on.upload(bytes, held->first());
  return values.with_device_copy(std::make_shared<tensor_storage>(on, held, held->first()));
}

address address_of(const messages::tensor& values) {
  if (values.empty()) return 0;
  const auto [storage, first] = values.device();
  STARLING_ASSERT(storage != nullptr, "a tensor is on no device");
  return storage->address() + (first * sizeof(float));
}

}  // namespace starling::optimizers::devices

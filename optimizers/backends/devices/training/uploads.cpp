#include "optimizers/backends/devices/training/uploads.hpp"

#include <span>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/runtime/device_tensor.hpp"

namespace starling::optimizers::devices {

bool uploaded_data::has(const std::shared_ptr<const dataset>& data) const {
  const auto found = copies_.find(data.get());
  return found != copies_.end() && !found->second.source.expired();
}

uploaded_data::addresses uploaded_data::of(device& on, const std::shared_ptr<const dataset>& data) {
  const auto upload = [&](std::span<const float> numbers) {
    auto held = on.allocate(numbers.size_bytes());
    on.upload(std::as_bytes(numbers), held->first());
    return held;
  };
  if (!has(data)) {
    copies_.insert_or_assign(
        data.get(),
        copy{.source = data, .inputs = upload(data->inputs), .targets = upload(data->targets)});
  }
  const copy& found = copies_.at(data.get());
  return {.inputs = found.inputs->first(), .targets = found.targets->first()};
}

void uploaded_data::release_unowned() {
  std::erase_if(copies_, [](const auto& one) { return one.second.source.expired(); });
}

address uploaded_tensors::of(const messages::tensor& values) {
  const messages::tensor* found = &values;
  if (!values.empty() && !is_on(*on_, values)) {
    messages::tensor& copy = copies_[{values.values().data(), values.size()}];
    if (copy.empty()) last_ = copy = values == last_ ? last_ : uploaded(*on_, values);
    found = &copy;
  }
  const address first = address_of(*found);
  STARLING_ASSERT(first % (4 * sizeof(float)) == 0, "a tensor on a device is not aligned");
  return first;
}

}  // namespace starling::optimizers::devices

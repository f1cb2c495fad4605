#include "messages/types/device_arithmetic.hpp"

#include <algorithm>

#include "messages/assertion.hpp"

namespace starling::messages {

std::shared_ptr<const device_arithmetic> arithmetic_of(const tensor& values) {
  const auto* storage = values.device().storage;
  return storage != nullptr ? storage->arithmetic() : nullptr;
}

tensor with_range(tensor whole, std::size_t at, const tensor& from, std::size_t first,
                  std::size_t count) {
  STARLING_ASSERT(at + count <= whole.size() && first + count <= from.size(),
                  "a range reaches beyond its tensor");
  if (count == 0) return whole;
  auto device = arithmetic_of(whole);
  if (!device) device = arithmetic_of(from);
  if (device) return device->with_range(whole, at, from, first, count);
  std::ranges::copy(from.values().subspan(first, count), whole.mutate().subspan(at).begin());
  return whole;
}

}  // namespace starling::messages

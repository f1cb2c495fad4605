#include <cstdint>
#include <cstdlib>
#include <cstring>

#include "optimizers/core/federated/update_codec.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using starling::messages::tensor;
  if (size < sizeof(double)) return 0;
  auto told = tensor::uninitialised(size / sizeof(double), starling::messages::precision::float64);
  std::memcpy(told.mutate_doubles().data(), data, told.bytes().size());
  const tensor base(4);
  const auto read = starling::optimizers::update_codec::unpack(told, base);
  if (!read.same_storage(told) && read.values().size() != base.size()) std::abort();
  return 0;
}
